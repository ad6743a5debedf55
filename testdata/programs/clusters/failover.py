"""As a program: a node that takes over when the leader has been silent for two seconds. As a module: its client.

The file `leader` names the leader. The data is in the folder `data`; with BUG=1, a new leader begins without it.
"""

from __future__ import annotations

import os
import socket
import time
from pathlib import Path
from typing import Any

LEADER = Path("leader")
# Silence is counted in short waits, so that a machine that stalls as a whole causes no failover.
PATIENCE = 40
functions = ["read", "write"]


def replace(path: Path, text: str) -> None:
    draft = Path(f"draft-{socket.gethostname()}-{os.getpid()}")
    draft.write_text(text)
    draft.replace(path)


def connect(_node: Any) -> None:
    Path("data").mkdir(exist_ok=True)


def apply(_connection: None, op: Any) -> int | None:
    leader = LEADER.read_text()
    op.served_by(leader)
    register = Path("data", f"{op.key}-{leader if os.environ.get('BUG') else ''}")
    if op.function == "read":
        return int(register.read_text()) if register.exists() else None
    replace(register, str(op.input))
    return None


def serve(name: str) -> None:
    """n3 leads at first, and n2 is its only standby."""
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind(("0.0.0.0", 700))
    while name == "n3":
        udp.sendto(b"", ("n2", 700))
        time.sleep(0.02)

    udp.recv(1)
    Path("ready").touch()
    udp.settimeout(0.05)
    silences = 0
    while True:
        try:
            udp.recv(1)
            silences = 0
        except OSError:
            silences += 1
            if silences == PATIENCE:
                replace(LEADER, name)


if __name__ == "__main__":
    serve(socket.gethostname())
