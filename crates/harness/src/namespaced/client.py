"""Speaks Causet's client protocol (docs/reference/cluster-files.md) for the Python file that is its argument.

It needs only the standard library, of Python 3.8 or later.
"""

from __future__ import annotations

import contextlib
import inspect
import itertools
import json
import os
import random
import sys
import traceback
import types
from collections.abc import Iterator
from typing import Any, NoReturn

Json = Any

# What a client may declare. A variable of another type is the client's own business, such as a module called `model`.
DECLARATIONS: dict[str, type | tuple[type, ...]] = {
    "workload": str,
    "model": str,
    "model_options": dict,
    "properties": (list, tuple),
    "reads": (list, tuple),
    "routes": bool,
}


class Failed(BaseException):
    """The operation certainly did not happen. An `except Exception` of the client lets it pass."""


class Operation:
    def __init__(self, request: dict[str, Json]) -> None:
        self.function = request["f"]
        self.key = request["key"]
        self.input = request["input"]
        self.traceparent = request.get("traceparent")
        self.server: str | None = None
        self.promise: str | None = None

    def served_by(self, node: object) -> None:
        self.server = str(getattr(node, "name", node))

    def fail(self, reason: object = "failed") -> NoReturn:
        raise Failed(str(reason))


class Client:
    def __init__(self, path: str) -> None:
        self.path = os.path.abspath(path)
        self.module = types.ModuleType("causet_client")
        self.connections: list[object] = []
        self.logged: set[str] = set()
        self.operation: Operation | None = None
        self.generated: Iterator[object] | None = None

    def hello(self, _request: dict[str, Json]) -> Json:
        # The folder comes last, since a client is often named as the library that it imports.
        folder = os.path.realpath(os.path.dirname(self.path))
        sys.path[:] = [*(entry for entry in sys.path if os.path.realpath(entry) != folder), folder]
        sys.modules[self.module.__name__] = self.module
        self.module.__file__ = self.path
        with open(self.path, "rb") as file:
            exec(compile(file.read(), self.path, "exec"), self.module.__dict__)
        for name in ("connect", "apply"):
            if not callable(getattr(self.module, name, None)):
                raise TypeError(f"{self.path} has no function `{name}`")
        return self.declaration()

    def declaration(self) -> Json:
        own = vars(self.module)
        declared = {
            name.replace("_", "-"): own[name] for name, kind in DECLARATIONS.items() if isinstance(own.get(name), kind)
        }
        for name in ("properties", "reads"):
            if name in declared:
                declared[name] = [str(item) for item in declared[name]]
        if callable(own.get("initial")) and callable(own.get("step")):
            declared.setdefault("model", self.path)

        if "model" not in declared:
            declared.pop("model-options", None)

        # Without a model, a plain `generate` may be the client's helper for the workload unique-ids.
        generate = own.get("generate")
        declared["generates"] = callable(generate) if "model" in declared else inspect.isgeneratorfunction(generate)
        return {**declared, "functions": own.get("functions"), "prepares": callable(own.get("prepare"))}

    def generate(self, request: dict[str, Json]) -> Json:
        if self.generated is None:
            self.generated = iter(self.module.generate(random.Random(request["seed"])))
        return [as_operation(item) for item in itertools.islice(self.generated, request["count"])]

    def final_reads(self, _request: dict[str, Json]) -> Json:
        return [as_operation(item) for item in getattr(self.module, "final_reads", list)()]

    def prepare(self, request: dict[str, Json]) -> Json:
        operation = Operation(request)
        self.module.prepare(self.connections[0], operation)
        return operation.input

    def connect(self, request: dict[str, Json]) -> None:
        self.close()
        nodes = [types.SimpleNamespace(**node) for node in request["nodes"]]
        self.connections.append(self.module.connect(types.SimpleNamespace(**request["node"], nodes=nodes)))

    def invoke(self, request: dict[str, Json]) -> Json:
        self.operation = Operation(request)
        return self.module.apply(self.connections[0], self.operation)

    def close(self) -> None:
        for connection in self.connections:
            with contextlib.suppress(Exception):
                getattr(self.module, "close", lambda connection: connection.close())(connection)
        self.connections.clear()

    def reply(self, request: dict[str, Json]) -> str:
        self.operation = None
        try:
            return self.encode(type="ok", output=getattr(self, request["type"].replace("-", "_"))(request))
        except Failed as failure:
            return self.encode(type="fail", error=str(failure))
        except Exception as error:
            return self.encode(type="info", error=self.describe(error))

    def encode(self, **reply: Json) -> str:
        server = self.operation.server if self.operation else None
        promise = self.operation.promise if self.operation else None
        return json.dumps({**reply, "server": server, "promise": promise}, allow_nan=False, default=as_list)

    def describe(self, error: Exception) -> str:
        """One line, with the place in the client's file. Each different one is logged once with its traceback."""
        lines = [frame.lineno for frame in traceback.extract_tb(error.__traceback__) if frame.filename == self.path]
        place = f" ({os.path.basename(self.path)}:{lines[-1]})" if lines else ""
        text = f"{type(error).__name__}: {error}".rstrip(": ") + place
        if self.connections and text not in self.logged:
            self.logged.add(text)
            traceback.print_exc()
        return text


def as_operation(item: object) -> Json:
    if not isinstance(item, (tuple, list)) or len(item) != 3:
        raise TypeError(f"expected to yield (function, key, input), not {item!r}")
    return {"f": item[0], "key": item[1], "input": item[2]}


def as_list(value: object) -> Json:
    if isinstance(value, (set, frozenset)):
        return list(value)
    raise TypeError(f"an output must be JSON, and {type(value).__name__} is not")


def main() -> None:
    # What the client prints or reads must not get into the protocol.
    requests, replies = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "w")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    client = Client(sys.argv[1])
    for line in requests:
        print(client.reply(json.loads(line)), file=replies, flush=True)


main()
