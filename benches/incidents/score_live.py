#!/usr/bin/env python3
"""Replays recordings into `causet collect` in real time, and scores the causes that it announces.

usage: score_live.py CAUSET FOLDER

Each process of a recording exports every five seconds, as the SDKs do. Exits with 1 if healthy traffic has a cause.
"""

import json
import signal
import socket
import subprocess
import sys
import time
import urllib.request
import zlib
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

PERIOD = 5.0
AT_ONCE = 5


def exports(causet: str, file: Path) -> list[tuple[float, bytes]]:
    """The requests of the exporters, each with its time in seconds from the start."""
    command = [causet, "convert", str(file), "--to", "otlp-json", "--no-config", "-q"]
    lines = subprocess.run(command, capture_output=True, check=True).stdout.splitlines()
    spans = [
        (json.dumps(of["resource"], sort_keys=True), scope.get("scope", {}), span)
        for line in lines
        for of in json.loads(line)["resourceSpans"]
        for scope in of["scopeSpans"]
        for span in scope["spans"]
    ]
    start = min(int(span["endTimeUnixNano"]) for _, _, span in spans)
    batches: dict[tuple[float, str], list[dict[str, Any]]] = defaultdict(list)
    for resource, scope, span in spans:
        phase, end = zlib.crc32(resource.encode()) % 1000 / 1000 * PERIOD, (int(span["endTimeUnixNano"]) - start) / 1e9
        batches[((end - phase) // PERIOD + 1) * PERIOD + phase, resource].append({"scope": scope, "spans": [span]})
    return [
        (at, json.dumps({"resourceSpans": [{"resource": json.loads(resource), "scopeSpans": scopes}]}).encode())
        for (at, resource), scopes in sorted(batches.items())
    ]


def announced(causet: str, file: Path) -> list[str]:
    """The services that a collector names as causes, in order."""
    requests = exports(causet, file)
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{probe.getsockname()[1]}"
    listen = [f"--listen={place}" for place in (f"http={address}", "grpc=127.0.0.1:0", "page=127.0.0.1:0")]
    command = [causet, "collect", *listen, "--report", "ndjson", "--no-config"]
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as collector:
        with ThreadPoolExecutor(1) as reader:
            assert collector.stdout
            output = reader.submit(collector.stdout.read)
            try:
                start = time.monotonic() + 2
                for at, body in requests:
                    time.sleep(max(0.0, start + at - time.monotonic()))
                    headers = {"Content-Type": "application/json"}
                    opener.open(urllib.request.Request(f"http://{address}/v1/traces", body, headers)).close()
            finally:
                collector.send_signal(signal.SIGTERM)
        records = [json.loads(line) for line in output.result().splitlines()]
    return [record["service"] for record in records if record["type"] == "root-cause"]


def main() -> int:
    causet, folder = str(Path(sys.argv[1]).resolve()), Path(sys.argv[2])
    cases = json.loads((folder / "truth.json").read_text())
    with ThreadPoolExecutor(AT_ONCE) as pool:
        results = list(zip(cases, pool.map(lambda case: announced(causet, folder / case["file"]), cases), strict=True))
    for case, named in results:
        if set(named) - set(case["services"]) or (case["services"] and not named):
            print(f"  {case['file']}: {', '.join(named) or 'no cause'}, expected {case['services'] or 'no cause'}")
    faults = [(case["services"], named) for case, named in results if case["services"]]
    healthy = [named for case, named in results if not case["services"]]
    print(f"faults: first right in {sum(bool(named) and named[0] in right for right, named in faults)}/{len(faults)},")
    print(f"  another service named in {sum(bool(set(named) - set(right)) for right, named in faults)};")
    print(f"healthy: no cause in {sum(not named for named in healthy)}/{len(healthy)}")
    return int(any(healthy))


if __name__ == "__main__":
    sys.exit(main())
