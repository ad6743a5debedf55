"""Records the operations of threads and asyncio tasks, and writes them as JSON lines with one operation each.

Times come from the monotonic clock, are taken under one lock, and increase strictly. So a coarse clock can't make a
read concurrent with a write that had returned before it.
"""

import contextlib
import os
import tempfile
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from types import TracebackType
from typing import NoReturn

from causet import _gate
from causet._command import StrPath, check
from causet._report import Report
from causet._values import RecordingError, encode

# Readers skip the operations of these processes, as Jepsen's fault injectors.
_RESERVED_NAMES = ("nemesis", ":nemesis")
_UNKNOWN = '"status":"info"'
# The first line states the unit of all times in this field.
_UNIT_FIELD = "time_unit"


@dataclass(slots=True)
class _Line:
    """The fields of an operation as JSON text."""

    call: str
    outcome: str = _UNKNOWN


class Recorder:
    """The history of a test. Any thread or task of the process that created it may use it.

    recorder = causet.Recorder()
    with recorder.client("ann").call("get", "x") as call:
        call.ok(store.get("x"))
    recorder.assert_holds(model="kv")
    """

    def __init__(self) -> None:
        # Reentrant, because the garbage collector may close an abandoned coroutine, and so end its call, at any time.
        self._lock = threading.RLock()
        self._clients: dict[str, Client] = {}
        self._lines: list[_Line] = []
        self._pid = os.getpid()
        self._start_ns = time.monotonic_ns()
        self._last_ns = 0
        self._asserted_ns: int | None = None
        # Kept because the exception may end only a worker thread or a task, and not the test.
        self._first_error: RecordingError | None = None

    def client(self, name: str | int) -> "Client":
        """The client with this name: a session that makes one call at a time. Give each thread or task its own."""
        name = str(name)
        if "#" in name or name in _RESERVED_NAMES:
            self._refuse(f"the name {name!r} is reserved: a client is not called nemesis, and has no # in its name")
        with self._lock:
            if name not in self._clients:
                self._clients[name] = Client(self, name)
            return self._clients[name]

    def write(self, path: StrPath) -> None:
        """Writes the history so far in the format `jsonl`. Calls that are still open have an unknown outcome in it."""
        with self._lock:
            if self._first_error is not None:
                raise RecordingError(f"the recording is incomplete: {self._first_error}") from self._first_error
            fields = [f"{line.call},{line.outcome}" for line in self._lines]
        if fields:
            fields[0] += f',"{_UNIT_FIELD}":"ns"'
        Path(path).parent.mkdir(parents=True, exist_ok=True)
        with open(path, "w", encoding="utf-8", newline="\n") as file:
            file.writelines(f"{{{line}}}\n" for line in fields)

    def check(
        self,
        *,
        model: StrPath | None = None,
        model_command: str | Sequence[StrPath] | None = None,
        property: str | Sequence[str] = (),
        model_options: Mapping[str, object] | None = None,
        timeout: float | None = None,
        config: StrPath | None = None,
        args: Sequence[str] = (),
        path: StrPath | None = None,
    ) -> Report:
        """Checks the history so far, with the options of `causet.check`. With `path`, the history is kept there."""
        with self._file(path) as file:
            self.write(file)
            return check(
                file,
                model=model,
                model_command=model_command,
                property=property,
                model_options=model_options,
                timeout=timeout,
                config=config,
                # An older command would warn of a field that it does not know.
                args=[f"--ignore-field={_UNIT_FIELD}", *args],
            )

    def assert_holds(
        self,
        *,
        model: StrPath | None = None,
        model_command: str | Sequence[StrPath] | None = None,
        property: str | Sequence[str] = (),
        model_options: Mapping[str, object] | None = None,
        timeout: float | None = None,
        config: StrPath | None = None,
        args: Sequence[str] = (),
        path: StrPath | None = None,
    ) -> None:
        """Checks the history, and raises `AssertionError` with the counterexample; see `Report.assert_holds`."""
        __tracebackhide__ = True
        last_ns = self._last_ns
        report = self.check(
            model=model,
            model_command=model_command,
            property=property,
            model_options=model_options,
            timeout=timeout,
            config=config,
            args=args,
            path=path,
        )
        self._asserted_ns = last_ns
        try:
            report.assert_holds()
        except AssertionError:
            _gate.tell_failure(report)
            raise
        _gate.tell_pass(report)

    def _is_asserted(self) -> bool:
        """Whether nothing happened since the last `assert_holds`. The result of a `check` may have been ignored."""
        return self._asserted_ns == self._last_ns and self._first_error is None

    @contextlib.contextmanager
    def _file(self, path: StrPath | None) -> Iterator[StrPath]:
        if path is not None:
            yield path
            return
        with tempfile.TemporaryDirectory(prefix="causet-") as folder:
            yield Path(folder, "history.jsonl")

    def _tick(self) -> int:
        """The time of a new event. The caller holds the lock."""
        now = time.monotonic_ns() - self._start_ns
        self._last_ns = max(now, self._last_ns + 1)
        return self._last_ns

    def _encode(self, value: object) -> str:
        try:
            return encode(value)
        except RecordingError as error:
            self._first_error = self._first_error or error
            raise

    def _refuse(self, message: str) -> NoReturn:
        error = RecordingError(message)
        self._first_error = self._first_error or error
        raise error


class Client:
    """A session that makes one call at a time; see `Recorder.client`.

    After a call with an unknown outcome it goes on as a new process, `ann#2`, since that call may still take effect.
    """

    def __init__(self, recorder: Recorder, name: str) -> None:
        self._recorder = recorder
        self._name = name
        self._incarnation = 1
        self._has_open_call = False

    def call(self, function: str, key: object = None, input: object = None) -> "Call":
        """An operation, for `with` or `async with`. Send the request inside the block."""
        return Call(self, function, key, input)

    def _process(self) -> str:
        return self._name if self._incarnation == 1 else f"{self._name}#{self._incarnation}"


class Call:
    """An operation that begins with its block, and ends with `ok`, `fail` or `unknown`.

    If an exception leaves the block before that, including a timeout or a cancellation, the outcome is unknown. Leaving
    it otherwise without an outcome is a `RecordingError`: a read without its result would test nothing.
    """

    def __init__(self, client: Client, function: str, key: object, input: object) -> None:
        self._client = client
        self._recorder = client._recorder
        self._function = function
        self._key = key
        self._input = input
        self._line: _Line | None = None
        self._is_open = False

    def __enter__(self) -> "Call":
        client, recorder = self._client, self._recorder
        if os.getpid() != recorder._pid:
            recorder._refuse("the recorder belongs to another process, which would never see this call; use threads")
        function, key, input = map(recorder._encode, (self._function, self._key, self._input))
        with recorder._lock:
            if self._line is not None:
                recorder._refuse(f"the call of {self._function} is used twice; each attempt is a call of its own")
            if client._has_open_call:
                recorder._refuse(
                    f"client {client._name} calls {self._function} while its previous call is open; "
                    "give each thread or task its own client"
                )
            process = recorder._encode(client._process())
            self._line = _Line(
                f'"process":{process},"f":{function},"key":{key},"input":{input},"call":{recorder._tick()}'
            )
            recorder._lines.append(self._line)
            client._has_open_call = self._is_open = True
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        with self._recorder._lock:
            if not self._is_open:
                return
            self.unknown()
        if kind is None:
            self._recorder._refuse(
                f"the call of {self._function} has no outcome; end it with ok(), fail() or unknown()"
            )

    async def __aenter__(self) -> "Call":
        return self.__enter__()

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        self.__exit__(kind, error, traceback)

    def ok(self, output: object = None) -> None:
        """The operation happened and returned this."""
        self._end(f'"output":{self._recorder._encode(output)},"status":"ok"')

    def fail(self) -> None:
        """The operation certainly did not happen and never will, as when the server refused it. Not for timeouts."""
        self._end('"status":"fail"')

    def unknown(self) -> None:
        """The operation may have happened, or may still happen."""
        self._end(_UNKNOWN)

    def _end(self, outcome: str) -> None:
        with self._recorder._lock:
            line = self._line
            if line is not None and not self._is_open and line.outcome == _UNKNOWN:
                return  # A response after the client gave up; `unknown` allows for it.
            if line is None or not self._is_open:
                self._recorder._refuse(f"the call of {self._function} is not open; end it once, inside its block")
            if outcome == _UNKNOWN:
                self._client._incarnation += 1
            else:
                line.outcome = f'"return":{self._recorder._tick()},{outcome}'
            self._client._has_open_call = self._is_open = False
