"""The CPU time of an idle collector whose live check remembers many keys, against that of an empty one."""

import re
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from harness import Bench, bench, parser
from store import OPENER, attributes, cpu_seconds, field, post, span_id, time_field, trace_id

KEYS_IN_A_BATCH = 1000
MAX_UNCHECKED = 10_000
MEASURED_SECONDS = 20
# The live analysis keeps the traces of a minute.
QUIET_SECONDS = 75


def put(key: int) -> bytes:
    operation = attributes(9, {"causet.op.f": "put", "causet.op.key": f"item:{key}", "causet.op.input": "1"})
    ids = field(1, trace_id(key)) + field(2, span_id(key, 1))
    return field(2, ids + field(5, b"put") + time_field(7, key, 0) + time_field(8, key, 100) + operation)


@dataclass(frozen=True)
class Collector:
    pid: int
    traces: str
    page: str

    def metrics(self) -> dict[str, str]:
        with OPENER.open(f"{self.page}/metrics") as response:
            return dict(line.split() for line in response.read().decode().splitlines() if not line.startswith("#"))


@contextmanager
def collecting(setup: Bench, name: str, *options: str) -> Iterator[Collector]:
    ports = [f"--listen={service}=127.0.0.1:0" for service in ("http", "grpc", "page")]
    command = [str(setup.binary), "collect", *options, *ports]
    log = setup.scratch / f"{name}.txt"

    with log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output) as process:
        try:
            while not (urls := re.search(r"HTTP on (\S+)\nlive page (\S+)\n", log.read_text())):
                if process.poll() is not None:
                    sys.exit(log.read_text())
                time.sleep(0.1)
            yield Collector(process.pid, f"{urls[1]}/v1/traces", urls[2])
        finally:
            process.terminate()


def wait_until_checked(collector: Collector, operations: int) -> None:
    while True:
        metrics = collector.metrics()
        if metrics["causet_unchecked_operations_total"] != "0" or metrics["causet_overflows_total"] != "0":
            sys.exit("the collector has not kept all keys")
        if int(metrics["causet_checked_operations_total"]) >= operations:
            return
        time.sleep(0.2)


def percent_of_a_core(pid: int) -> float:
    before = cpu_seconds(pid)
    time.sleep(MEASURED_SECONDS)
    return 100 * (cpu_seconds(pid) - before) / MEASURED_SECONDS


def main() -> None:
    arguments = parser(__doc__)
    arguments.add_argument("--keys", type=int, default=100_000)
    options = arguments.parse_args()

    check = ["--no-config", "--property=linearizable", "--model=kv", "--max-delay=1s"]
    with bench(options) as setup, collecting(setup, "collector", *check) as collector:
        empty = percent_of_a_core(collector.pid)

        keys = range(1, options.keys + 1)
        for first in range(0, len(keys), KEYS_IN_A_BATCH):
            spans = b"".join(map(put, keys[first : first + KEYS_IN_A_BATCH]))
            post(collector.traces, field(1, field(2, spans)))
            wait_until_checked(collector, first - MAX_UNCHECKED)

        wait_until_checked(collector, len(keys))
        time.sleep(QUIET_SECONDS)
        print(f"{len(keys):,} keys: {percent_of_a_core(collector.pid):.2f} % of a core; empty: {empty:.2f} %")


if __name__ == "__main__":
    main()
