"""The client of server.py."""

from __future__ import annotations

import json
import socket
from typing import Any

routes = False


def connect(node: Any) -> Any:
    return socket.create_connection((node.ip, 700)).makefile("rwb")


def apply(connection: Any, op: Any) -> object:
    request = {"f": op.function, "key": op.key, "input": op.input, "traceparent": op.traceparent}
    connection.write(json.dumps(request).encode() + b"\n")
    connection.flush()
    return json.loads(connection.readline())
