"""Runs on a standalone Spark cluster on loopback: a master and two workers. `.ci/full spark` runs this file."""

import contextlib
import json
import os
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pyspark
import pytest
from cluster_cases import TESTDATA, Json, assert_same_analysis, assert_same_check, embedded, operations, report, write

import causet

HOME = Path(pyspark.__file__).parent
LOOPBACK = "127.0.0.1"
ENVIRONMENT = {**os.environ, "SPARK_HOME": str(HOME), "SPARK_LOCAL_IP": LOOPBACK, "PYSPARK_PYTHON": sys.executable}


def wait_until(is_done: Callable[[], bool], what: str) -> None:
    deadline = time.monotonic() + 600
    while not is_done():
        assert time.monotonic() < deadline, f"gave up waiting until {what}"
        time.sleep(0.1)


def free_port() -> str:
    with socket.create_server((LOOPBACK, 0)) as listener:
        return str(listener.getsockname()[1])


def kill(process: subprocess.Popen[bytes]) -> None:
    """Kills a process with its executors, as the loss of a machine would."""
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


@dataclass
class Cluster:
    url: str
    folder: Path
    workers: list[subprocess.Popen[bytes]]

    def command(self, *arguments: object) -> list[str]:
        settings = [f"spark.driver.host={LOOPBACK}", "spark.ui.enabled=false", "spark.executor.memory=512m"]
        # Both executors take part from the first task on, and a dead one is not waited for.
        settings += ["spark.cores.max=2", "spark.scheduler.minRegisteredResourcesRatio=1"]
        settings += ["spark.scheduler.maxRegisteredResourcesWaitingTime=600s", "spark.shuffle.io.maxRetries=0"]
        # Executors on one host would read each other's files, also those of a dead one.
        settings += ["spark.shuffle.readHostLocalDisk=false"]
        options = [f"--master={self.url}", *(f"--conf={setting}" for setting in settings)]
        return [sys.executable, "-m", "causet.spark", *map(str, arguments), *options]


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    with contextlib.ExitStack() as stack:

        def start(name: str, role: str, *arguments: str) -> subprocess.Popen[bytes]:
            command = [str(HOME / "bin/spark-class"), f"org.apache.spark.deploy.{role}", "--host", LOOPBACK]
            # Executors do not get the package: they must not need it.
            own = {"SPARK_LOCAL_DIRS": str(tmp_path / name), "PYTHONPATH": ""}
            own["SPARK_MASTER_OPTS"] = "-Dspark.master.rest.enabled=false"
            process = subprocess.Popen(
                [*command, "--webui-port", "0", *arguments],
                env=ENVIRONMENT | own,
                stdout=stack.enter_context((tmp_path / f"{name}.log").open("wb")),
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
            stack.callback(kill, process)
            return process

        def logged(text: str) -> int:
            return (tmp_path / "master.log").read_text().count(text)

        port = free_port()
        url = f"spark://{LOOPBACK}:{port}"
        start("master", "master.Master", "--port", port)
        wait_until(lambda: logged("ALIVE") > 0, "the master runs")
        size = ["--cores", "1", "--memory", "1g"]
        workers = [start(name, "worker.Worker", *size, "--work-dir", str(tmp_path / name), url) for name in "ab"]
        wait_until(lambda: logged("Registering worker") == 2, "both workers are registered")
        yield Cluster(url, tmp_path, workers)


def with_a_lost_worker(cluster: Cluster, *arguments: object, stages: str = "[3-9]") -> tuple[Json, int]:
    """Kills the first worker when it has a part of the shuffle and a task of `stages` runs there.

    Returns the report and the number of tasks that were started."""
    started, is_held = cluster.folder / "started", cluster.folder / "held"
    wrapper = cluster.folder / "causet"
    # Tasks run in the folder of their executor. Spark's log there says which stage they are of.
    wrapper.write_text(f"""#!/bin/sh
echo "$PWD" >>'{started}'
case "$PWD" in '{cluster.folder}'/a/*)
    if grep -q 'Running task .* in stage {stages}' stderr; then touch '{is_held}'; exec cat >/dev/null; fi
esac
exec '{os.path.abspath(causet.executable())}' "$@"
""")
    wrapper.chmod(0o755)
    path = cluster.folder / "report.json"
    command = cluster.command(*arguments, f"--executor-binary={wrapper}", f"--report=json={path}")
    with subprocess.Popen(command, env=ENVIRONMENT) as driver:
        try:
            wait_until(lambda: is_held.exists() or driver.poll() is not None, "a later round runs")
            assert driver.poll() is None
            kill(cluster.workers[0])
            code = driver.wait(1200)
        finally:
            driver.kill()
    return {**json.loads(path.read_text()), "code": code}, len(started.read_text().splitlines())


def test_every_planted_violation_is_found_although_a_worker_is_lost(cluster: Cluster) -> None:
    path = write(cluster.folder / "history.jsonl", operations(100_000, 2000, stale=20))
    whole = embedded("check", path)
    [result] = whole["results"]
    assert sorted(each["partition"] for each in result["counterexamples"]) == sorted(f"k{at}" for at in range(20))
    split, tasks = with_a_lost_worker(cluster, "check", path, "--partitions=8", "--split-size=2MiB")
    assert_same_check(split, whole)
    # More than the ranges, the partitions and the task that was killed: the lost part of the shuffle was made again.
    assert tasks > -(-path.stat().st_size // (2 << 20)) + 8 + 1


def test_the_analysis_is_the_same_although_a_worker_is_lost(cluster: Cluster) -> None:
    path = cluster.folder / "traces.jsonl"
    incident = TESTDATA / "rides/locked-table.jsonl.zst"
    subprocess.run([causet.executable(), "convert", incident, f"--to=otlp-json={path}"], check=True)
    arguments = ["analyze", path, "--fail-on=high", "--limit=0"]
    split, _ = with_a_lost_worker(cluster, *arguments, "--partitions=8", "--split-size=1MiB")
    assert split["root_causes"][0]["service"] == "postgresql"
    assert_same_analysis(split, embedded(*arguments))


def test_the_causes_are_the_same_although_a_worker_is_lost_during_their_search(cluster: Cluster) -> None:
    arguments = ["analyze", TESTDATA / "rides/locked-table.jsonl.zst", "--fail-on=high"]
    split, _ = with_a_lost_worker(cluster, *arguments, "--partitions=4", "--sample=100", stages="1[0-9]")
    ours, theirs = (
        [(cause["service"], cause["score"], cause["evidence"]) for cause in of["root_causes"]]
        for of in (split, embedded(*arguments))
    )
    assert (ours, ours[0][0], split["code"]) == (theirs, "postgresql", 1)


def test_the_binary_is_sent_to_the_executors(cluster: Cluster) -> None:
    arguments = ["check", TESTDATA / "histories/generated/kv"]
    assert_same_check(report(cluster.command(*arguments, "--partitions=2"), env=ENVIRONMENT), embedded(*arguments))


def test_a_failing_child_fails_the_run() -> None:
    command = [sys.executable, "-m", "causet.spark", "check", TESTDATA / "histories/generated/kv", "--master=local[1]"]
    failed = report([*command, "--conf=spark.ui.enabled=false", "--executor-binary=false"], env=ENVIRONMENT)
    assert (failed["code"], failed["results"]) == (2, [])
    assert "causet worker failed in task 0 with exit code 1" in failed["errors"][0]["message"]
