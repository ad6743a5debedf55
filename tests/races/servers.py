"""Temporary servers on loopback. `servers.py COMMAND…` runs a command with DATABASE_URL set."""

import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

HOST = "127.0.0.1"
TIMEOUT_SECONDS = 120


def free_port() -> int:
    with socket.create_server((HOST, 0)) as listener:
        return int(listener.getsockname()[1])


def is_listening(port: int) -> bool:
    with socket.socket() as client:
        return client.connect_ex((HOST, port)) == 0


@contextmanager
def serving(command: list[str], port: int, **options: Any) -> Iterator[None]:
    """Runs a server, and prints the end of its output if anything fails meanwhile."""
    with tempfile.TemporaryFile() as log, subprocess.Popen(command, stdout=log, stderr=log, **options) as process:
        try:
            deadline = time.monotonic() + TIMEOUT_SECONDS
            while not is_listening(port):
                if process.poll() is not None or time.monotonic() > deadline:
                    raise RuntimeError(f"{' '.join(command)} did not start")
                time.sleep(0.05)
            yield
        except Exception:
            log.seek(0)
            sys.stderr.buffer.write(log.read()[-3000:])
            raise
        finally:
            process.kill()


@contextmanager
def redis_server(*options: str) -> Iterator[str]:
    port = free_port()
    with serving(["redis-server", "--bind", HOST, "--port", str(port), "--save", "", *options], port):
        yield f"redis://{HOST}:{port}"


@contextmanager
def postgres_server() -> Iterator[str]:
    # Debian does not put the programs of PostgreSQL on the PATH.
    path = os.pathsep.join([os.environ["PATH"], *map(str, Path("/usr/lib/postgresql").glob("*/bin"))])
    program = shutil.which("pg_ctl", path=path)
    if not program:
        raise RuntimeError("pg_ctl is missing; install it (Debian: postgresql)")
    # PostgreSQL refuses to run as root.
    user = "nobody" if os.geteuid() == 0 else None
    port = free_port()

    with tempfile.TemporaryDirectory(prefix="causet-races-") as folder:
        if user:
            shutil.chown(folder, user)
        control = [program, "--silent", "--pgdata=data"]
        initialize = [*control, "init", "-o", "--no-sync --auth=trust --username=shop --locale=C --encoding=UTF8"]
        start = [*control, "start", "--log=log", "-o", f"-F -h {HOST} -p {port} -k ''"]
        for command in (initialize, start):
            subprocess.run(command, cwd=folder, user=user, check=True)
        try:
            yield f"postgresql://shop@{HOST}:{port}/postgres"
        finally:
            subprocess.run([*control, "stop", "--mode=immediate"], cwd=folder, user=user, check=True)


if __name__ == "__main__":
    with postgres_server() as url:
        sys.exit(subprocess.call(sys.argv[1:], env=os.environ | {"DATABASE_URL": url}))
