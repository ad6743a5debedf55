"""A register node for the tests of `power-loss`: `durable.py WAY [FUNCTION]`.

WAY is how it makes a write durable before it replies: `fsync`, `dsync`, `msync` or `rename`.
With `forgetful-` before it, it omits the last sync. It omits the `fsync` of FUNCTION.
"""

import fcntl
import json
import mmap
import os
import sys
from pathlib import Path
from typing import Any

Body = dict[str, Any]

WAY = sys.argv[1].removeprefix("forgetful-")
SYNCS = sys.argv[1] == WAY
FOLDER = Path(os.environ["CAUSET_DATA"])
LOG_BYTES = 1 << 20


def sync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


class Log:
    """Lines of JSON at the start of a preallocated file."""

    def __init__(self) -> None:
        self.path = FOLDER / "wal" / "log"
        self.path.parent.mkdir(exist_ok=True)
        self.file = os.open(self.path, os.O_RDWR | os.O_CREAT | (os.O_DSYNC if WAY == "dsync" and SYNCS else 0))
        fcntl.lockf(self.file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        os.ftruncate(self.file, LOG_BYTES)
        for path in (self.path, self.path.parent, FOLDER):
            sync(path)
        self.mapping = mmap.mmap(self.file, LOG_BYTES)
        self.text = self.mapping[: self.mapping.rfind(b"\n") + 1]

    def append(self, entry: object, function: str) -> None:
        start, line = len(self.text), json.dumps(entry).encode() + b"\n"
        self.text += line
        if WAY == "msync":
            self.mapping[start : len(self.text)] = line
            if SYNCS:
                self.mapping.flush()
        elif WAY == "rename":
            new = self.path.with_suffix(".new")
            new.write_bytes(self.text)
            sync(new)
            new.replace(self.path)
            if SYNCS:
                sync(self.path.parent)
        else:
            os.pwrite(self.file, line, start)
            if WAY == "fsync" and SYNCS and function not in sys.argv[2:]:
                os.fdatasync(self.file)


def answer(body: Body, log: Log, values: dict[int, int]) -> Body:
    kind, key = body["type"], body.get("key", 0)
    if kind in ("read", "cas") and key not in values:
        return {"type": "error", "code": 20}
    if kind == "cas" and values[key] != body["from"]:
        return {"type": "error", "code": 22}
    if kind in ("write", "cas"):
        values[key] = body["value" if kind == "write" else "to"]
        log.append([key, values[key]], kind)
    return {"type": f"{kind}_ok"} | ({"value": values[key]} if kind == "read" else {})


def main() -> None:
    log = Log()
    values = dict(map(json.loads, log.text.splitlines()))
    for line in sys.stdin:
        request = json.loads(line)
        body = answer(request["body"], log, values) | {"in_reply_to": request["body"]["msg_id"]}
        print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)


if __name__ == "__main__":
    main()
