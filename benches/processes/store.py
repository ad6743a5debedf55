"""What a grown store costs: one trace among many log records, the latest traces in many files, and a check.

A collector stores a shop's traffic. Each trace has five spans, one log record, and a SET and a GET of a new Redis key.
"""

import os
import re
import signal
import struct
import subprocess
import sys
import time
import urllib.error
import urllib.request
from pathlib import Path

from harness import Bench, bench, measure, parser

TRACES_IN_A_BATCH = 100
EPOCH_NS = 1_790_000_000 * 10**9
MAX_SECONDS = 900
MEASURED_SECONDS = 2
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def field(number: int, value: bytes) -> bytes:
    head, length = bytearray([number << 3 | 2]), len(value)
    while length >= 128:
        head.append(length & 127 | 128)
        length >>= 7
    return bytes([*head, length]) + value


def attributes(number: int, pairs: dict[str, str]) -> bytes:
    encoded = (field(1, key.encode()) + field(2, field(1, value.encode())) for key, value in pairs.items())
    return b"".join(field(number, pair) for pair in encoded)


def mixed(number: int) -> int:
    number = number * 0x9E3779B97F4A7C15 % 2**64
    return (number ^ number >> 31) * 0xBF58476D1CE4E5B9 % 2**64


def trace_id(trace: int) -> bytes:
    return struct.pack(">QQ", mixed(trace), trace)


def span_id(trace: int, span: int) -> bytes:
    return struct.pack(">Q", mixed(trace * 8 + span))


def time_field(number: int, trace: int, micros: int) -> bytes:
    return struct.pack("<BQ", number << 3 | 1, EPOCH_NS + trace * 500_021 + micros * 1000)


def spans_of(trace: int) -> bytes:
    key, route, took = f"session:{mixed(trace)}", f"/v{trace // 20000}/item{trace % 25}", 2000 + mixed(trace) % 1000
    http = {"http.route": route, "http.request.method": "GET", "url.path": f"{route}/{trace}"}
    redis = {"db.system.name": "redis", "db.namespace": "0", "server.address": "cache"}
    sql = {"db.system.name": "postgresql", "db.query.text": f"SELECT * FROM items WHERE id = {trace}"}
    spans = [
        (f"GET {route}", 2, 0, took + 900, http | {f"flag.{trace // 2000}": "on"}),
        ("SET", 3, 10, 200, redis | {"db.query.text": f"SET {key} {trace}"}),
        ("GET", 3, 300, 500, redis | {"db.query.text": f"GET {key}", "causet.op.output": str(trace)}),
        ("SELECT items", 3, 600, took, sql),
        (f"render {trace // 5000}", 1, took + 10, took + 800, {}),
    ]

    encoded = b""
    for number, (name, kind, start, end, pairs) in enumerate(spans, 1):
        ids = field(1, trace_id(trace)) + field(2, span_id(trace, number))
        parent = field(4, span_id(trace, 1)) if number > 1 else b""
        times = time_field(7, trace, start) + time_field(8, trace, end)
        label = field(5, name.encode()) + bytes([6 << 3, kind])
        encoded += field(2, ids + parent + label + times + attributes(9, pairs))
    return encoded


def log_of(trace: int) -> bytes:
    body = field(5, field(1, f"served item {trace} from the catalog to a signed-in customer".encode()))
    ids = field(9, trace_id(trace)) + field(10, span_id(trace, 1))
    return field(2, time_field(1, trace, 100) + bytes([2 << 3, 9]) + body + ids)


def post(url: str, body: bytes) -> None:
    request = urllib.request.Request(url, body, {"Content-Type": "application/x-protobuf"})
    while True:
        try:
            OPENER.open(request, timeout=MAX_SECONDS).close()
            return
        except urllib.error.HTTPError as error:
            if error.code not in (429, 503):
                raise
            time.sleep(0.25)


def generate_store(setup: Bench, store: Path, traces: range) -> None:
    ports = [f"--listen={service}=127.0.0.1:0" for service in ("http", "grpc", "page")]
    command = [str(setup.binary), "collect", "--no-config", "--store", str(store), *ports]
    log = setup.scratch / "collector.txt"

    with log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output) as collector:
        try:
            while not (address := re.search(r"(?i)http\D*(127\.0\.0\.1:\d+)\D", log.read_text())):
                if collector.poll() is not None:
                    sys.exit(log.read_text())
                time.sleep(0.1)

            for batch, first in enumerate(traces[::TRACES_IN_A_BATCH]):
                process = {"service.instance.id": f"pod-{first // 10000}-{batch % 4}", "service.name": "shop"}
                resource = field(1, attributes(1, process | {"service.version": str(first // 20000)}))
                for path, encode in [("traces", spans_of), ("logs", log_of)]:
                    items = b"".join(map(encode, range(first, min(first + TRACES_IN_A_BATCH, traces.stop))))
                    post(f"http://{address[1]}/v1/{path}", field(1, resource + field(2, items)))
        finally:
            collector.terminate()

    # A collector that ends may leave segments for its next start.
    while any(store.glob("*[0-9].otlp")):
        subprocess.run([*command, "--timeout", "5s"], capture_output=True, check=True)


def linked(files: list[Path], directory: Path) -> Path:
    directory.mkdir()
    for file in files:
        (directory / file.name).symlink_to(file)
    return directory


def cpu_seconds(pid: int) -> float:
    user, system = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def page_seconds(setup: Bench, store: Path, path: str, expected: str) -> float:
    """The CPU time of one request to `causet view`, without the start of the server."""
    with subprocess.Popen(setup.causet("view", store), stderr=subprocess.PIPE, text=True) as server:
        try:
            assert server.stderr
            address = server.stderr.readline().removeprefix("page on ").strip()
            before, requests = cpu_seconds(server.pid), 0
            while cpu_seconds(server.pid) - before < MEASURED_SECONDS:
                with OPENER.open(address + path, timeout=MAX_SECONDS) as response:
                    if expected not in response.read().decode():
                        sys.exit(f"{path} lacks {expected}")
                requests += 1
            return (cpu_seconds(server.pid) - before) / requests
        finally:
            server.send_signal(signal.SIGTERM)


def print_ratio(name: str, seconds: float, baseline: float) -> None:
    print(f"| {name} | {seconds:.3f} s against {baseline:.3f} s, {seconds / baseline:.1f} times |", flush=True)


def main() -> None:
    arguments = parser(__doc__)
    arguments.add_argument("--traces", type=int, default=500_000)
    options = arguments.parse_args()

    with bench(options) as setup:
        traces = range(setup.seed, setup.seed + options.traces)
        store = setup.cache / f"store-{traces.start}-{traces.stop}"
        if not store.exists():
            generate_store(setup, store, traces)
        files = sorted(store.glob("*.parquet"))
        print("| task | cost |\n|---|---|")

        if options.only in (name := f"one trace with {len(traces):,} log records, against none"):
            wanted = trace_id(traces[len(traces) // 2]).hex()
            stores = [store, linked(files, setup.scratch / "spans")]
            print_ratio(name, *(page_seconds(setup, each, f"/trace/{wanted}", wanted) for each in stores))

        if options.only in (name := f"the latest 20 traces in {len(files)} files, against 1"):
            first = linked(list(store.glob(f"{files[0].stem}*")), setup.scratch / "first")
            seconds = page_seconds(setup, store, "/search?sort=latest", trace_id(traces[-20]).hex())
            print_ratio(name, seconds, page_seconds(setup, first, "/search?sort=latest", "/trace/"))

        if options.only in (name := f"`check` of {2 * len(traces):,} operations"):
            (setup.scratch / "causet.toml").write_text('[extract]\nrule-sets = ["database"]\n')
            output = setup.scratch / "check.txt"
            run = measure([setup.binary, "check", store], MAX_SECONDS, setup.scratch, output)
            if run.code != 0 or f"{2 * len(traces):,} operations" not in output.read_text():
                sys.exit(f"{run.command}: exit code {run.code}\n{run.errors}{output.read_text()}")
            print(f"| {name} | {run.cpu:.1f} s, {run.peak_bytes / 1e6:,.0f} MB |")


if __name__ == "__main__":
    main()
