"""Speaks Causet's model protocol (docs/reference/custom-models.md) for the Python file that is its argument.

It needs only the standard library, of Python 3.8 or later.
"""

from __future__ import annotations

import collections
import faulthandler
import gc
import io
import json
import os
import signal
import sys
import time
import types
from collections.abc import Callable, Iterator
from typing import Any, NoReturn

VERSION = 1
# A reply ends early after this time, so that a batch of slow steps is not taken for a hang.
BATCH_SECONDS = 0.05
GC_ALLOCATIONS = 100_000
# What Causet sends only on demand, and the name by which to ask for it.
ON_DEMAND = {"process": "process", "call_time": "time", "return_time": "time", "fields": "fields"}
ATOMS = frozenset({int, str, bytes, type(None)})
SCALARS = ATOMS | {bool, float}

Json = Any
# A hashable copy of a value.
Frozen = object


class ModelError(Exception):
    """The model breaks a rule of the interface."""


class Abort(BaseException):
    """Ends a call of the model. The model may catch it, so its reason is also kept in `aborts`."""


# The replies that take the place of the current one.
aborts: list[dict[str, Json]] = []


def abort(reply: dict[str, Json]) -> NoReturn:
    aborts.append(reply)
    raise Abort


# The paths of the fields that the model has read, and those of them that Causet has not been told.
read_paths: set[str] = set()
unreported_paths: list[str] = []


class Fields(dict):  # type: ignore[type-arg]
    """A copy of `op.fields`, or of a dict in it, that notes what the model reads."""

    prefix = ""

    def note(self, path: str) -> None:
        if path not in read_paths:
            read_paths.add(path)
            unreported_paths.append(path)

    def __getitem__(self, name: str) -> Json:
        value = super().__getitem__(name)
        if not isinstance(value, dict) or not value:
            self.note(self.prefix + name)
            return value
        inner = Fields(value)
        inner.prefix = f"{self.prefix}{name}."
        return inner

    def __contains__(self, name: object) -> bool:
        # That a dict is there says nothing about its fields.
        if isinstance(name, str) and not isinstance(super().get(name), dict):
            self.note(self.prefix + name)
        return super().__contains__(name)

    def get(self, name: str, default: Json = None) -> Json:
        return self[name] if name in self else default  # noqa: SIM401 (this is `get`)

    def __iter__(self) -> Iterator[str]:
        # With this method, `dict(fields)` and `**fields` use `__getitem__`.
        return super().__iter__()

    def whole(self) -> dict[str, Json]:
        self.note(self.prefix[:-1])
        return dict(super().items())

    def items(self) -> Any:
        return self.whole().items()

    def values(self) -> Any:
        return self.whole().values()

    def __eq__(self, other: object) -> bool:
        return self.whole() == other

    def __ne__(self, other: object) -> bool:
        return self.whole() != other


class Operation:
    """The `op` of a step."""

    NAMES = ("function", "key", "input", "output", "unknown", *ON_DEMAND)
    __slots__ = (*NAMES[:-1], "_fields")

    def __init__(self, sent: dict[str, Json]) -> None:
        for name, value in sent.items():
            if name != "id":
                SETTERS[name](self, value)

    def __getattr__(self, name: str) -> Json:
        if name == "fields":
            return Fields(self._fields)
        if name in ON_DEMAND or name == "_fields":
            abort({"needs": [ON_DEMAND[name.lstrip("_")]]})
        raise AttributeError(f"an operation has no `{name}`; it has {', '.join(self.NAMES)}")

    def __setattr__(self, name: str, value: object) -> None:
        raise AttributeError("an operation can't be changed")

    def __repr__(self) -> str:
        return f"Operation({', '.join(f'{name}={getattr(self, name)!r}' for name in self.NAMES[:5])})"


# They fill the slots of an operation, which refuses assignments.
SETTERS = {name.lstrip("_"): getattr(Operation, name).__set__ for name in Operation.__slots__}


class RefusedOutput(io.StringIO):
    """Standard output of the model."""

    def write(self, text: str) -> int:
        import traceback

        stack = traceback.format_list(own_frames(traceback.extract_stack()))
        message = f"it printed {text[:80]!r}; use print(…, file=sys.stderr)"
        abort({"error": with_traceback(message, stack)})


def own_frames(frames: list[Any]) -> list[Any]:
    return [frame for frame in frames if frame.filename not in ("<causet>", "<string>")]


def with_traceback(message: str, stack: list[str]) -> str:
    return "".join([message, *(["\nTraceback (most recent call last):\n"] if stack else []), *stack[-30:]]).rstrip()


def report(error: BaseException) -> str:
    """The error in one line, and then its traceback without the frames of this file."""
    import traceback

    if isinstance(error, ModelError):
        return str(error)
    *place, message = traceback.format_exception_only(type(error), error)
    stack = traceback.format_list(own_frames(traceback.extract_tb(error.__traceback__))) + place
    return with_traceback("" if isinstance(error, KeyboardInterrupt) else message.strip(), stack).lstrip()


# Their instances may be hashable although they can change.
mutable_dataclasses: set[type] = set()


def is_immutable(state: Any) -> bool:
    """Whether a state that was frozen before can't be changed in place."""
    try:
        hash(state)
    except TypeError:
        return False
    return not mutable_dataclasses


def freeze(value: Any) -> Frozen:
    """A hashable copy. Two copies are equal if the values are equal and have the same types: `True` is not 1."""
    kind = type(value)
    if kind in ATOMS:
        return value
    if isinstance(value, (int, float, str)):
        # NaN is not equal to itself.
        return kind, value if value == value else None
    if isinstance(value, (tuple, list, collections.deque)):
        return (kind, *value) if ATOMS.issuperset(map(type, value)) else (kind, *map(freeze, value))
    if isinstance(value, dict):
        is_flat = ATOMS.issuperset(map(type, value)) and ATOMS.issuperset(map(type, value.values()))
        pairs = value.items() if is_flat else [(freeze(key), freeze(item)) for key, item in value.items()]
        return kind, tuple(pairs) if isinstance(value, collections.OrderedDict) else frozenset(pairs)
    if isinstance(value, (set, frozenset)):
        return kind, frozenset(value if ATOMS.issuperset(map(type, value)) else map(freeze, value))
    if hasattr(kind, "__dataclass_fields__"):
        if not kind.__dataclass_params__.frozen:
            mutable_dataclasses.add(kind)
        return kind, *[freeze(getattr(value, name, None)) for name in kind.__dataclass_fields__]
    # Enums, fractions, decimals and dates. An instance of any other class could change unnoticed.
    if any(base.__module__ in ("enum", "fractions", "decimal", "datetime", "uuid") for base in kind.__mro__):
        return kind, value
    raise ModelError(
        f"a state has a `{kind.__name__}`; build it of numbers, text, None, tuples, lists, sets, dicts and dataclasses"
    )


def load(path: str) -> types.ModuleType:
    with open(path, "rb") as file:
        source = file.read()
    module = types.ModuleType("causet_model")
    module.__file__ = path
    # Dataclasses look for their module.
    sys.modules[module.__name__] = module
    # Last, so that a model named `queue.py` does not hide the library's.
    sys.path.append(os.path.dirname(os.path.abspath(path)))
    exec(compile(source, path, "exec", dont_inherit=True), module.__dict__)
    for name, signature in ("initial", "initial()"), ("step", "step(state, op)"):
        if not callable(getattr(module, name, None)):
            raise ModelError(f"it has no function `{signature}`; see docs/reference/custom-models.md")
    return module


class Runner:
    """Numbers the states and operations of one check, and calls the model."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.model: Any = None
        self.forget()

    def forget(self) -> None:
        read_paths.clear()
        unreported_paths.clear()
        self.states: list[Any] = []
        # By state: its frozen copy, if it could be changed in place.
        self.frozen_states: list[Frozen | None] = []
        self.numbers: dict[Frozen, int] = {}
        self.operations: list[Operation] = []
        # By operation: its lists and dicts, and their frozen copy.
        self.mutable_parts: list[tuple[list[Json], Frozen] | None] = []
        # The operation that the model works on.
        self.current: int | None = None

    def number(self, state: Any) -> int:
        frozen = state if type(state) in ATOMS else freeze(state)
        number = self.numbers.setdefault(frozen, len(self.states))
        if number == len(self.states):
            self.states.append(state)
            self.frozen_states.append(None if is_immutable(state) else frozen)
        return number

    def on_start(self, request: Json) -> Json:
        self.forget()
        self.model = self.model or load(self.path)
        initial = self.number(self.model.initial(**request["options"]))
        has_partitions = self.optional("partition") is not None
        reply = {"version": VERSION, "initial": initial, "partitions": has_partitions, "lookahead": True}
        if callable(getattr(self.model, "unknown", None)):
            reply["unknown"] = self.number(self.model.unknown(**request["options"]))
        return reply

    def optional(self, name: str) -> Callable[[Any], Any] | None:
        function = getattr(self.model, name, None)
        return function if callable(function) else None

    def on_operations(self, request: Json) -> Json:
        read_only, partition = self.optional("read_only"), self.optional("partition")
        replies = []
        for sent in request["operations"]:
            self.current = sent["id"]
            operation = Operation(sent)
            self.operations.append(operation)
            is_flat = SCALARS.issuperset(map(type, sent.values()))
            parts = [] if is_flat else [value for value in sent.values() if type(value) not in SCALARS]
            self.mutable_parts.append((parts, freeze(parts)) if parts else None)
            reply: dict[str, Json] = {}
            if read_only and read_only(operation):
                reply["read_only"] = True
            if partition:
                reply["partition"] = partition(operation)
                json.dumps(reply, allow_nan=False)
            replies.append(reply)
        return {"operations": replies}

    def on_steps(self, request: Json) -> Json:
        replies: list[list[int]] = []
        deadline = time.monotonic() + BATCH_SECONDS
        for state, operation in request["steps"]:
            self.current = operation
            try:
                replies.append(self.step(state, operation))
            except Exception as error:
                # Only the first step is certain to be needed.
                if not replies or isinstance(error, ModelError):
                    raise
                break
            if aborts or time.monotonic() > deadline:
                break
        return {"states": replies}

    def step(self, number: int, operation: int) -> list[int]:
        state = self.states[number]
        try:
            states = self.model.step(state, self.operations[operation])
            if type(states) is not list or states is state or len(states) == 2:
                states = as_list(states, state)
        finally:
            if self.frozen_states[number] or self.mutable_parts[operation]:
                self.check_unchanged(number, operation)
        if not states:
            return []
        if len(states) == 1:
            return [number if states[0] is state else self.number(states[0])]
        return [number if next_state is state else self.number(next_state) for next_state in states]

    def check_unchanged(self, number: int, operation: int) -> None:
        state, parts = self.states[number], self.mutable_parts[operation]
        if self.frozen_states[number] and freeze(state) != self.frozen_states[number]:
            raise ModelError(f"{self.place()} changed its state in place, to {state!r:.200}; return a changed copy")
        if parts and freeze(parts[0]) != parts[1]:
            raise ModelError(f"{self.place()} changed a value of its operation in place; change a copy")

    def place(self) -> str:
        code = getattr(self.model.step, "__code__", None)
        return f"`step` ({code.co_filename}, line {code.co_firstlineno})" if code else "`step`"

    def on_describe(self, request: Json) -> Json:
        describe = self.optional("describe") or repr
        return {"text": str(describe(self.states[request["state"]]))}

    def answer(self, request: Json) -> Json:
        self.current = None
        aborts.clear()
        try:
            reply = getattr(self, "on_" + request["type"])(request)
        except BaseException as error:
            reply = None if aborts else {"error": report(error)}
        reply = aborts[0] if aborts else reply
        if unreported_paths:
            reply = {**reply, "read": unreported_paths[:]}
            unreported_paths.clear()
        return {**reply, "operation": self.current} if "error" in reply else reply


def as_list(states: Any, state: Any) -> list[Any]:
    """The result of `step` as a list, unless it looks like one state or like Porcupine's pair of a flag and a state."""
    is_sequence = isinstance(states, (list, tuple))
    is_pair = is_sequence and len(states) == 2 and type(states[0]) is bool and type(states[1]) is not bool
    is_collection = is_sequence or isinstance(states, (set, frozenset, Iterator))
    may_be_state = states is state or (type(states) is type(state) and type(states) is not list and states != ())
    if is_collection and not is_pair and not may_be_state:
        return list(states)
    raise ModelError(f"`step` returned {states!r:.200}; expected a list of the next states, [] if there is none")


def main() -> None:
    # The protocol gets its own descriptors, which the model and the programs that it starts can't use by accident.
    requests, replies = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    sys.stdout = RefusedOutput()
    # A job in the background of a shell inherits that this signal is ignored.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    faulthandler.enable()
    # Operations and states stay until the end, and each collection would walk them again.
    gc.set_threshold(GC_ALLOCATIONS)
    runner = Runner(sys.argv[1])
    encode = json.JSONEncoder(separators=(",", ":"), ensure_ascii=False).encode
    decode = json.JSONDecoder().raw_decode
    for line in requests:
        reply = runner.answer(decode(line.decode())[0])
        replies.write(encode(reply).encode(errors="replace") + b"\n")
        replies.flush()
    sys.stderr.flush()
    # Freeing millions of states would take seconds.
    os._exit(0)


if __name__ == "__main__":
    main()
