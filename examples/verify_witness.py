#!/usr/bin/env python3
"""Verifies a witness of `causet check HISTORY --witness WITNESS`, without any of Causet's code.

usage: verify_witness.py HISTORY WITNESS [INITIAL]

HISTORY is a kv history in the `jsonl` format, with `get`, `put`, `append`, `delete` and `cas`.
INITIAL is the JSON value of an absent key (default: null). Times and values come from the history,
so a witness can only choose the order.
"""

import json
import math
import sys
from pathlib import Path
from typing import Any

Operation = dict[str, Any]


def records(path: str) -> dict[int, Operation]:
    """The JSON objects of a file by line number."""
    lines = enumerate(Path(path).read_bytes().splitlines(), 1)
    return {number: json.loads(line) for number, line in lines if line.strip()}


def read_history(path: str) -> dict[int, Operation]:
    """The operations that may have happened, by the line of their call."""
    history: dict[int, Operation] = {}
    pending: dict[str, Operation] = {}
    for line, record in records(path).items():
        process = record["process"] = str(record["process"])
        if "type" not in record:
            history[line] = {"status": "info" if record.get("return") is None else "ok", **record}
        elif record["type"] == "invoke":
            history[line] = pending[process] = {**record, "input": record.get("value"), "call": line, "status": "info"}
        else:
            pending.pop(process).update({"output": record.get("value"), "return": line, "status": record["type"]})
    return {line: op for line, op in history.items() if op["status"] != "fail"}


def same(a: object, b: object) -> bool:
    """Unlike `==`, this distinguishes true from 1."""
    return json.dumps(a, sort_keys=True) == json.dumps(b, sort_keys=True)


def apply(op: Operation, store: dict[str, Any], initial: object) -> bool:
    """Applies an operation, and returns whether its output is right."""
    key = json.dumps(op.get("key"))
    value, output = store.get(key, initial), op.get("output")
    if op["f"] == "get":
        return same(output, value)
    if op["f"] == "cas":
        matches = same(op["input"][0], value)
        if matches:
            store[key] = op["input"][1]
        return matches == (output is not False)
    if op["f"] == "delete":
        store.pop(key, None)
    elif op["f"] == "put":
        store[key] = op.get("input")
    elif op["f"] == "append":
        store[key] = ("" if value is None else str(value)) + op["input"]
    else:
        sys.exit(f"unsupported operation: {op['f']}")
    return output is None or same(output, op.get("input"))


def flaw(history: dict[int, Operation], witness: list[Operation], initial: object) -> str | None:
    """Why the witness is no linearization of the history, if it is none."""
    store: dict[str, Any] = {}
    latest_call = -math.inf
    latest_of_process: dict[str, tuple[int, int]] = {}
    for entry in witness:
        line = entry["place"]["line"]
        op = history.pop(line, None)
        if op is None:
            return f"line {line} is listed twice, or has no operation that may have happened"
        is_ok = op["status"] == "ok"
        # The completion of a write may repeat its value, as in Jepsen. That is no output.
        is_echo = op["f"] != "get" and op.get("input") is not None and same(op.get("output"), op["input"])
        has_output = is_ok and not is_echo
        if not all(same(entry[field], op.get(field)) for field in ["f", "key", "input"] + ["output"] * has_output):
            return f"line {line} has another operation"

        returned = op["return"] if is_ok and op.get("return") is not None else math.inf
        own = (op["call"], line)
        latest = latest_of_process.get(op["process"], own)
        if returned < latest_call:
            return f"line {line} returned before an earlier entry was called"
        if returned <= latest[0] and own < latest:
            return f"line {line} comes after a later operation of its process"
        if not apply(op, store, initial) and is_ok:
            return f"line {line} has an output that this order does not explain"
        latest_call = max(latest_call, op["call"])
        latest_of_process[op["process"]] = max(latest, own)

    return next((f"line {line} is missing" for line, op in history.items() if op["status"] == "ok"), None)


def main() -> None:
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    witness = list(records(sys.argv[2]).values())
    initial = json.loads(sys.argv[3]) if sys.argv[3:] else None
    if reason := flaw(read_history(sys.argv[1]), witness, initial):
        sys.exit(f"invalid: {reason}")
    print(f"valid: a linearization of {len(witness)} operations")


if __name__ == "__main__":
    main()
