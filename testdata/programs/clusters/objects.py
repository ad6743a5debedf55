"""A client with a lock, a queue, a bank, a log and a counter, all in one file that the clients share.

With BUG=1, each of them has a mistake.
"""

from __future__ import annotations

import fcntl
import json
import os
from pathlib import Path
from typing import Any

HAS_BUG = bool(os.environ.get("BUG"))
STATE = Path("state.json")


def connect(node: Any) -> Any:
    return node


def perform(state: dict[str, Any], op: Any) -> object:
    values: list[int] = state.setdefault("values", [])
    balances: list[int] = state.setdefault("balances", [0] * 5)
    if op.function == "acquire":
        is_free = not state.get(str(op.key))
        state[str(op.key)] = True
        return is_free or HAS_BUG
    if op.function == "release":
        state[str(op.key)] = False
    if op.function == "enqueue" and not (HAS_BUG and op.input == 3):
        values.append(op.input)
    if op.function == "dequeue":
        return values.pop(0) if values else None
    if op.function == "transfer":
        balances[op.input["from"]] -= op.input["amount"]
        balances[op.input["to"]] += op.input["amount"] + HAS_BUG
    if op.function == "read":
        return balances
    if op.function == "append":
        values.append(op.input)
        return len(values)
    if op.function == "watch":
        return list(enumerate(values, 1))[(op.input or 0) + HAS_BUG :][:8]
    if op.function == "add-and-get":
        values.append(op.input + HAS_BUG)
        return sum(values)
    return None


def apply(_node: Any, op: Any) -> object:
    with STATE.open("r+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        state = json.load(file)
        output = perform(state, op)
        file.seek(0)
        file.write(json.dumps(state))
        file.truncate()
    return output
