"""A failover drill with an RQ worker. Its children must record their end, or their silence excuses lost writes."""

import os
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urlparse

import pytest
import redis

from servers import HOST, TIMEOUT_SECONDS, free_port, is_listening, redis_server

CAUSET = os.environ["CAUSET_BIN"]
CHECK = ["--property=linearizable", "--model=kv"]
MAX_DELAY_SECONDS = 3
APPLICATION = Path(__file__).with_name("apps") / "rq_carts.py"


def until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


@contextmanager
def collector() -> Iterator[str]:
    port = free_port()
    ports = [f"--listen=http={HOST}:{port}", f"--listen=grpc={HOST}:0", f"--listen=page={HOST}:0"]
    command = [CAUSET, "collect", "--store=store", f"--max-delay={MAX_DELAY_SECONDS}s", *CHECK, *ports]
    with open("live.txt", "w") as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
        try:
            until(lambda: is_listening(port))
            yield f"http://{HOST}:{port}"
            # The live check judges only the operations that have settled.
            time.sleep(2 * MAX_DELAY_SECONDS)
        finally:
            process.terminate()


def drill(*, loses_writes: bool, environment: dict[str, str]) -> subprocess.CompletedProcess[str]:
    """Writes two versions of each cart, fails over, and reads them. Returns how `check` ended."""
    with redis_server("--repl-diskless-sync-delay", "0") as url, collector() as endpoint:

        def application(*arguments: str) -> None:
            variables = os.environ | environment | {"OTEL_EXPORTER_OTLP_ENDPOINT": endpoint}
            subprocess.run([sys.executable, APPLICATION, url, *arguments], env=variables, check=True, timeout=60)

        port = urlparse(url).port
        with redis_server("--replicaof", HOST, str(port)) as replica_url:
            primary, replica = redis.from_url(url), redis.from_url(replica_url)

            def catch_up(version: bytes) -> None:
                until(lambda: replica.mget("cart:0", "cart:1", "cart:2") == [version] * 3)
                replica.execute_command("REPLICAOF", "NO", "ONE")

            application("write", "1")
            if loses_writes:
                catch_up(b"1")
            application("write", "2")
            if not loses_writes:
                catch_up(b"2")

            # The replica takes over the address, as behind a proxy.
            primary.config_set("port", free_port())
            replica.config_set("port", port)
            application("read")

    return check_store()


def check_store(*options: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([CAUSET, "check", "store", *CHECK, *options], capture_output=True, text=True, check=False)


@pytest.fixture(autouse=True)
def configured(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("causet.toml").write_text('[extract]\nrule-sets = ["database"]\n')


def announced_violations() -> list[str]:
    return re.findall(r"^violated .*?(cart:\d)", Path("live.txt").read_text(), re.MULTILINE)


def test_lost_writes_are_violations() -> None:
    stored = drill(loses_writes=True, environment={})
    assert stored.returncode == 1, stored.stdout
    assert "cart:0" in stored.stdout
    assert "recorded no end" not in stored.stdout
    assert announced_violations(), Path("live.txt").read_text()


def test_a_clean_failover_is_no_violation() -> None:
    stored = drill(loses_writes=False, environment={})
    assert re.search(r"covered: [1-9]\d* operations checked", Path("live.txt").read_text())
    assert not announced_violations()

    # RQ keeps its jobs in sets and hashes, which only `--lenient` lets pass.
    assert stored.returncode == 3, stored.stdout
    assert "violat" not in stored.stdout
    lenient = check_store("--lenient")
    assert lenient.returncode == 0, lenient.stdout


def test_children_that_are_killed_make_it_unknown() -> None:
    stored = drill(loses_writes=True, environment={"KILL_JOBS": "1"})
    assert stored.returncode == 3, stored.stdout
    for part in ["recorded no end", "`silence`", "cart:0"]:
        assert part in stored.stdout
        assert part in Path("live.txt").read_text()
    assert not announced_violations()
