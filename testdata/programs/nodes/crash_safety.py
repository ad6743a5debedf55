"""Register nodes that sync before each reply, but in a wrong way: `crash_safety.py MISTAKE [fixed]`.

    rewrite   truncates its file, writes it again, and syncs it
    rename    gives a new file its name before it syncs it
    pointer   writes data and the pointer to it without a sync between them
    dsync     trusts a write with O_DSYNC to save other ranges of the file
    folder    does not sync the folder of a new file

With `fixed`, each is correct.
"""

import json
import os
import struct
import sys
from pathlib import Path
from typing import Any

Body = dict[str, Any]

MISTAKE = sys.argv[1]
IS_FIXED = sys.argv[2:] == ["fixed"]
FOLDER = Path(os.environ["CAUSET_DATA"])
STATE = FOLDER / "state"
NEW_STATE = FOLDER / "state.new"
POINTER = struct.Struct("QQ")
HEADER_BYTES = 4096


def sync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


class Snapshot:
    """One file with the latest state."""

    def load(self) -> bytes:
        return STATE.read_bytes() if STATE.exists() else b"{}"

    def save(self, state: bytes) -> None:
        if IS_FIXED:
            NEW_STATE.write_bytes(state)
            sync(NEW_STATE)
            NEW_STATE.replace(STATE)
        elif MISTAKE == "rename":
            NEW_STATE.write_bytes(state)
            NEW_STATE.replace(STATE)
            sync(STATE)
        else:
            STATE.write_bytes(state)
            sync(STATE)
        sync(FOLDER)


class Heap:
    """States are appended to a file, whose header points to the latest."""

    def __init__(self) -> None:
        self.data = os.open(STATE, os.O_RDWR | os.O_CREAT)
        self.header = os.open(STATE, os.O_RDWR | (os.O_DSYNC if MISTAKE == "dsync" else 0))
        os.posix_fallocate(self.data, 0, HEADER_BYTES)
        sync(STATE)
        sync(FOLDER)

    def load(self) -> bytes:
        length, offset = POINTER.unpack(os.pread(self.header, POINTER.size, 0))
        return os.pread(self.data, length, offset) or b"{}"

    def save(self, state: bytes) -> None:
        offset = os.lseek(self.data, 0, os.SEEK_END)
        os.write(self.data, state)
        if IS_FIXED:
            os.fdatasync(self.data)

        os.pwrite(self.header, POINTER.pack(len(state), offset), 0)
        if MISTAKE == "pointer":
            os.fdatasync(self.header)


class Generations:
    """A numbered file for each state. It is written without a name, so it is never incomplete."""

    def __init__(self) -> None:
        self.folder = os.open(FOLDER, os.O_RDONLY)
        self.latest = max((int(path.name) for path in FOLDER.iterdir()), default=0)

    def load(self) -> bytes:
        return (FOLDER / str(self.latest)).read_bytes() if self.latest else b"{}"

    def save(self, state: bytes) -> None:
        file = os.open(FOLDER, os.O_WRONLY | os.O_TMPFILE)
        os.write(file, state)
        os.fsync(file)

        self.latest += 1
        os.link(f"/proc/self/fd/{file}", str(self.latest), dst_dir_fd=self.folder)
        os.fsync(self.folder if IS_FIXED else file)
        os.close(file)


Store = Snapshot | Heap | Generations
STORES: dict[str, type[Store]] = {
    "rewrite": Snapshot,
    "rename": Snapshot,
    "pointer": Heap,
    "dsync": Heap,
    "folder": Generations,
}


def answer(body: Body, store: Store, values: dict[str, int]) -> Body:
    kind, key = body["type"], str(body.get("key"))
    if kind in ("read", "cas") and key not in values:
        return {"type": "error", "code": 20}
    if kind == "cas" and values[key] != body["from"]:
        return {"type": "error", "code": 22}

    if kind in ("write", "cas"):
        values[key] = body["value" if kind == "write" else "to"]
        store.save(json.dumps(values).encode())
    return {"type": f"{kind}_ok"} | ({"value": values[key]} if kind == "read" else {})


def main() -> None:
    store = STORES[MISTAKE]()
    values = json.loads(store.load())
    print(f"loaded {len(values)} registers", file=sys.stderr)

    for line in sys.stdin:
        request = json.loads(line)
        body = answer(request["body"], store, values) | {"in_reply_to": request["body"]["msg_id"]}
        print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)


if __name__ == "__main__":
    main()
