"""A collector under steady load: its memory, and the size of its store beside --keep-size."""

import argparse
import subprocess
import sys
import tempfile
import time
import urllib.request
from contextlib import suppress
from pathlib import Path

from day import generator
from harness import existing

PERIODS = 10
MAX_STORE_RATIO = 1.25
# Of the peak memory in the last third of the run, beside that in the second.
MAX_GROWTH = 1.1


def folder_bytes(folder: Path) -> int:
    total = 0
    for file in folder.iterdir():
        with suppress(FileNotFoundError):
            total += file.stat().st_size
    return total


def resident_bytes(pid: int) -> int:
    lines = Path(f"/proc/{pid}/status").read_text().splitlines()
    return next(int(line.split()[1]) * 1024 for line in lines if line.startswith("VmRSS:"))


def address(log: Path, before: str, collector: subprocess.Popen[bytes]) -> str:
    while collector.poll() is None:
        for line in log.read_text().split("\n")[:-1]:
            if line.startswith(before):
                return line.removeprefix(before).strip()
        time.sleep(0.05)
    sys.exit(log.read_text())


def metrics(page: str) -> dict[str, int]:
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{page.rstrip('/')}/metrics") as response:
        pairs = [line.split() for line in response.read().decode().splitlines() if not line.startswith("#")]
    return {name.removeprefix("causet_"): int(value) for name, value in pairs}


def watch(pid: int, store: Path, page: str, seconds: float, keep: int) -> tuple[float, float]:
    """Prints the peaks of each period. Returns the largest store over its limit, and the growth of memory."""
    print(f"{'seconds':>8} {'spans':>12} {'memory':>10} {'store':>7} {'files':>6} {'delayed':>8} {'refused':>8}")
    start, memory, sizes = time.monotonic(), list[int](), list[int]()
    for period in range(1, PERIODS + 1):
        first = len(memory)
        while len(memory) == first or time.monotonic() - start < seconds * period / PERIODS:
            memory.append(resident_bytes(pid))
            sizes.append(folder_bytes(store))
            time.sleep(0.05)
        counted = metrics(page)
        refused = sum(value for name, value in counted.items() if name.startswith("refused_requests"))
        print(
            f"{time.monotonic() - start:8.0f} {counted['spans_total']:12,} {max(memory[first:]) / 1e6:7.0f} MB "
            f"{max(sizes[first:]) / keep:6.2f}x {len(list(store.glob('traces-*'))):6} "
            f"{counted['delayed_requests_total']:8,} {refused:8,}",
            flush=True,
        )
    third = len(memory) // 3
    return max(sizes) / keep, max(memory[2 * third :]) / max(memory[third : 2 * third])


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("causet", type=existing, help="an optimized binary")
    arguments.add_argument("--minutes", type=float, default=30)
    arguments.add_argument("--rate", type=int, default=6000, help="spans per second that are offered")
    arguments.add_argument("--keep-mb", type=int, default=60, help="--keep-size, in MB")
    options = arguments.parse_args()
    with tempfile.TemporaryDirectory(prefix="causet-soak-") as scratch:
        store, log, program = Path(scratch, "store"), Path(scratch, "log"), generator(Path(scratch))
        ports = [word for service in ("grpc", "http", "page") for word in ("--listen", f"{service}=127.0.0.1:0")]
        command = [options.causet, "collect", "--store", store, "--keep-size", f"{options.keep_mb}MB", *ports]
        with log.open("wb") as notes:
            children = [subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=notes, cwd=scratch)]
        try:
            port = address(log, "OTLP/HTTP on ", children[0]).rsplit(":", 1)[1].split("/")[0]
            page, seconds = address(log, "live page ", children[0]), options.minutes * 60
            spans = str(int(2 * seconds * options.rate))
            children.append(subprocess.Popen([program, "-n", spans, "-rate", str(options.rate), "-port", port]))
            ratio, growth = watch(children[0].pid, store, page, seconds, options.keep_mb * 10**6)
        finally:
            for child in reversed(children):
                child.terminate()
                child.wait()
    print(f"largest store: {ratio:.2f} times --keep-size; peak memory, last third over second: {growth:.2f}")
    sys.exit(ratio > MAX_STORE_RATIO or growth > MAX_GROWTH)


if __name__ == "__main__":
    main()
