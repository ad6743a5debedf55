"""A day of traces on one machine: time, memory and bytes read in a large store, beside DuckDB on the same files."""

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import IO, Any

from harness import Bench, Command, Run, bench, existing, measure, parser

LIMIT = 7200
SEGMENT_BYTES = 64 << 20
# Of gen_spans.go.
START_NS = 1_760_000_000 * 10**9
SPANS_PER_SECOND = 6000
DURATION = "end_time_unix_nano - start_time_unix_nano"
MEASURES = f"count(*) AS count, count_if(status_code = 2), quantile_disc({DURATION}, [0.5, 0.9, 0.99])"


def generator(folder: Path) -> Path:
    program = folder / "gen_spans"
    subprocess.run(["go", "build", "-o", program, Path(__file__).with_name("gen_spans.go")], check=True)
    return program


def bytes_read() -> int:
    """By this process, and by the children that it has waited for."""
    return int(Path("/proc/self/io").read_text().split()[1])


def messages(stream: IO[bytes]) -> Iterator[bytes]:
    while header := stream.read(4):
        yield header + stream.read(int.from_bytes(header, "big"))


@dataclass
class Day:
    bench: Bench
    spans: int
    memory: str
    duckdb: Path | None

    @cached_property
    def program(self) -> Path:
        return generator(self.bench.scratch)

    def generate(self, spans: int, form: str) -> Command:
        return [self.program, "-n", str(spans), "-f", form, "-seed", str(self.bench.seed)]

    def store(self, spans: int) -> Path:
        """A Parquet file for each 64 MiB of requests, as the collector writes them."""
        folder = self.bench.cache / f"store-{spans}-{self.bench.seed}"
        if folder.exists():
            return folder
        partial, segment = folder.with_suffix(f".{os.getpid()}"), self.bench.scratch / "segment"
        partial.mkdir()
        with subprocess.Popen(self.generate(spans, "pb"), stdout=subprocess.PIPE) as child:
            assert child.stdout
            requests = messages(child.stdout)
            for number, first in enumerate(requests):
                with segment.open("wb") as file:
                    file.write(first)
                    while file.tell() < SEGMENT_BYTES and file.write(next(requests, b"")):
                        pass
                self.run([self.bench.binary, "convert", segment, "--to", f"parquet={partial}/part-{number:05}.parquet"])
        return partial.rename(folder)

    def run(self, command: Command, codes: tuple[int, ...] = (0,)) -> tuple[Run, int, Any]:
        """The run, the bytes that it read, and its output as JSON."""
        output, before = self.bench.scratch / "output", bytes_read()
        run = measure(command, LIMIT, self.bench.scratch, output)
        read = bytes_read() - before
        if run.code not in codes:
            sys.exit(f"{run.command}: exit code {run.code}\n{run.errors}")
        return run, read, json.loads(output.read_text() or "null")

    def causet(self, *arguments: str | Path, threads: int = 1) -> Command:
        limits = ["--threads", str(threads), "--max-memory", self.memory]
        return [self.bench.binary, *arguments, *limits, "--report", "json"]

    def row(self, name: str, source: Path, command: Command, sql: str = "") -> Any:
        """Prints a line. The sum of DuckDB's column `count` must be the number of spans that match."""
        size = sum(file.stat().st_size for file in (source.iterdir() if source.is_dir() else [source]))
        run, read, report = self.run(command, (0, 1, 3))
        line = f"{name:<38} {run.cpu:8.2f} s {run.wall:8.2f} s {run.peak_bytes / 1e6:7,.0f} MB {read / size:9.2%}"
        if cause := report.get("cause"):
            line += f"  unknown: {cause['kind']}"
        elif sql and self.duckdb:
            peer, read, rows = self.run([self.duckdb, "-no-init", "-json", "-c", f"SET threads = 1; {sql}"])
            line += (
                f"  {peer.cpu:8.2f} s {peer.peak_bytes / 1e6:7,.0f} MB {read / size:9.2%} {peer.cpu / run.cpu:6.1f}x"
            )
            ours = (report.get("summary") or report["filtered"]["matching"])["spans"]
            if ours != (theirs := sum(row["count"] for row in rows)):
                sys.exit(f"{name}: {ours} spans, but {theirs} in DuckDB")
        print(line, flush=True)
        return report


def selections(day: Day) -> None:
    store = day.store(day.spans)
    table = f"'{store}/*.parquet'"
    since = START_NS + day.spans // SPANS_PER_SECOND // 2 * 10**9
    until = since + 60 * 10**9
    starting = (
        f"SELECT trace_id FROM {table} WHERE trace_id IN (SELECT trace_id FROM {table} WHERE start_time_unix_nano "
        f"BETWEEN {since} AND {until - 1}) GROUP BY ALL HAVING min(start_time_unix_nano) >= {since}"
    )
    window = ("--since", str(since), "--until", str(until))
    sql = f"SELECT name, {MEASURES} FROM {table} WHERE trace_id IN ({starting}) GROUP BY ALL"
    day.row("query, one minute", store, day.causet("query", store, "--by", "operation", *window), sql)
    report = day.row("analyze, one minute", store, day.causet("analyze", store, *window), sql)
    trace = report["slowest_traces"][0]["trace_id"]
    sql = f"SELECT *, 1 AS count FROM {table} WHERE trace_id = '{trace}'"
    day.row("analyze, one trace", store, day.causet("analyze", store, "--trace-id", trace), sql)


def queries(day: Day) -> None:
    store = day.store(day.spans)
    for field, column in [("operation", "name"), ("http.route", "attributes ->> '$.\"http.route\"'")]:
        sql = f"SELECT {column}, {MEASURES} FROM '{store}/*.parquet' GROUP BY 1"
        day.row(f"query by {field}", store, day.causet("query", store, "--by", field), sql)


def analyses(day: Day) -> None:
    config = day.bench.scratch / "causet.toml"
    config.write_text('[analyze]\nfail-on = "critical"\n')
    for spans in sorted({min(day.spans, 1_000_000), day.spans}):
        store = day.store(spans)
        day.row(f"analyze, {spans:,} spans", store, day.causet("analyze", store))
        day.row(f"gate, {spans:,} spans", store, day.causet("gate", store, "--config", config))


def threads(day: Day) -> None:
    lines = day.bench.scratch / "spans.jsonl"
    with lines.open("wb") as file:
        subprocess.run(day.generate(min(day.spans, 1_000_000), "json"), stdout=file, check=True)
    for count in (1, 2):
        day.row(f"analyze, OTLP JSON, threads: {count}", lines, day.causet("analyze", lines, threads=count))


def main() -> None:
    arguments = parser(__doc__)
    arguments.add_argument("--spans", type=int, default=50_000_000, help="in the store")
    arguments.add_argument("--max-memory", metavar="SIZE", default="1GiB")
    arguments.add_argument("--duckdb", metavar="PATH", type=existing, help="DuckDB's command-line program")
    options = arguments.parse_args()
    chosen = [rows for rows in (selections, queries, analyses, threads) if options.only in rows.__name__]
    if not chosen:
        arguments.error("--only takes selections, queries, analyses or threads")
    print(f"{'':<38} {'CPU':>10} {'wall':>10} {'memory':>10} {'read':>9}  {'DuckDB':>10} {'memory':>10} {'read':>9}")
    with bench(options) as setting:
        day = Day(setting, options.spans, options.max_memory, options.duckdb)
        for rows in chosen:
            rows(day)


if __name__ == "__main__":
    main()
