"""Compares the CPU time of whole processes with those of peers, and exits with 1 if their results differ."""

import json
import os
import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any, Literal

from harness import Bench, Command, Run, Shape, bench, existing, measure, parser
from histories import History, InEdn
from spellings import Spelled
from traces import Traces

# CPU seconds: for the searches that may not end, and for everything else.
SEARCH_LIMIT = 2
LIMIT = 60
# The best of up to this many runs counts, as long as they take less than a second together.
RUNS = 5

MILLION = Traces(1_000_000, names=40, faulty=True)
STATISTICS = """
SELECT name AS operation, count(*) AS count, count(*) FILTER (code = 2) AS errors,
       quantile_disc(duration, [0.5, 0.9, 0.99]) AS percentiles
FROM ({}) GROUP BY name"""
FROM_PARQUET = """
SELECT name, status_code AS code, end_time_unix_nano - start_time_unix_nano AS duration FROM read_parquet('{}')"""
FROM_JSON = """
SELECT s.name AS name, s.status.code AS code, s.endTimeUnixNano::UBIGINT - s.startTimeUnixNano::UBIGINT AS duration
FROM (SELECT unnest(c.spans) AS s FROM (SELECT unnest(r.scopeSpans) AS c FROM (SELECT unnest(resourceSpans) AS r
FROM """
# DuckDB infers the types from a sample, or is told them. The faster way counts.
FROM_SAMPLED_JSON = FROM_JSON + "read_ndjson('{}', sample_size = 20))))"
FROM_TYPED_JSON = (
    FROM_JSON
    + """
read_json('{}', format = 'newline_delimited', columns = {{resourceSpans: 'STRUCT(scopeSpans STRUCT(spans STRUCT(
name VARCHAR, status STRUCT(code INTEGER), startTimeUnixNano UBIGINT, endTimeUnixNano UBIGINT)[])[])[]'}}))))"""
)


@dataclass
class Comparison:
    bench: Bench
    porcupine: Path | None
    porcupine_rust: Path | None
    fastlin: Path | None
    test_data: Path | None
    duckdb: Path | None
    elle: Path | None
    problems: list[str] = field(default_factory=list)

    def best(self, command: Command, limit: int = LIMIT, codes: tuple[int, ...] = (0,)) -> tuple[Run, str]:
        """The fastest run, and the output; none if it was killed."""
        output = self.bench.scratch / "output"
        runs: list[Run] = []
        while len(runs) < RUNS and sum(run.cpu for run in runs) < 1:
            run = measure(command, limit, self.bench.scratch, output)
            if run.code is None:
                return run, ""
            if run.code not in codes:
                sys.exit(f"{run.command}: exit code {run.code}\n{run.errors}")
            runs.append(run)
        return min(runs, key=lambda run: run.cpu), output.read_text()

    def agree(self, run: Run, ours: object, expected: object) -> None:
        if ours != expected:
            self.problems.append(f"{run.command}\n  gives {ours}\n  instead of {expected}")

    def check(self, path: Path, model: str, *more: str, limit: int = LIMIT) -> tuple[Run, list[str]]:
        command = self.bench.causet("check", path, "--model", model, *more, "--report", "json")
        run, output = self.best(command, limit, (0, 1, 3))
        results = json.loads(output)["results"] if output else [{"input": "", "verdict": "unknown"}]
        return run, [result["verdict"] for result in sorted(results, key=lambda result: result["input"])]

    def beside_porcupine(
        self,
        name: str,
        path: Path,
        model: str,
        known: str | None,
        limit: int = LIMIT,
        flags: tuple[str, ...] = (),
        spelled: Path | None = None,
    ) -> None:
        """Causet reads `spelled` instead, if the history is also written in another way."""
        ours, verdicts = self.check(spelled or path, model, *flags, limit=limit)
        if known and verdicts != ["unknown"]:
            self.agree(ours, verdicts, [known])
        if not self.porcupine and not self.porcupine_rust:
            return show(name, ours, summary(verdicts))

        def ask(label: str, driver: Path, *more: str) -> tuple[str, Run]:
            # The limit of CPU time ends it first.
            peer, output = self.best([driver, model, path, "1h", *more], limit)
            theirs = [json.loads(line)["verdict"] for line in output.splitlines()] or ["unknown"]
            if ["unknown"] not in (verdicts, theirs):
                self.agree(ours, verdicts, theirs)
            return f"{label}, {summary(theirs)}", peer

        if self.porcupine:
            # A hash of the state saves comparisons, but takes time itself. The faster way counts.
            ways = [ask("Porcupine", self.porcupine), ask("Porcupine with a hash", self.porcupine, "hash")]
            show(name, ours, summary(verdicts), min(ways, key=lambda way: way[1].cpu))
        if self.porcupine_rust:
            show(name, ours, summary(verdicts), ask("porcupine-rust", self.porcupine_rust))

    def counts(self, verb: str, *arguments: str | Path) -> tuple[Run, dict[str, tuple[int, int]]]:
        """Runs `analyze` or `query` on the million spans."""
        run, output = self.best(self.bench.causet(verb, *arguments, "--report", "json"))
        rows = json.loads(output)["rows" if verb == "query" else "operations"] if output else []
        self.agree(run, sum(row["count"] for row in rows), MILLION.spans)
        return run, by_operation(rows)

    def beside_duckdb(self, name: str, ours: Run, counts: object, sources: list[str], path: Path) -> None:
        if not self.duckdb:
            return show(name, ours, "")
        ways = []
        for source in sources:
            query = "SET threads = 1;" + STATISTICS.format(source.format(str(path).replace("'", "''")))
            peer, output = self.best([self.duckdb, "-no-init", "-json", "-c", query])
            self.agree(ours, counts, by_operation(json.loads(output or "[]")))
            ways.append(peer)
        show(name, ours, f"{MILLION.spans:,} spans", ("DuckDB", min(ways, key=lambda way: way.cpu)))


def by_operation(rows: list[dict[str, Any]]) -> dict[str, tuple[int, int]]:
    return {row["operation"]: (row["count"], row["errors"]) for row in rows}


def summary(verdicts: list[str]) -> str:
    if len(verdicts) == 1:
        return verdicts[0]
    return ", ".join(f"{verdicts.count(verdict)} {verdict}" for verdict in sorted(set(verdicts)))


def duration(run: Run) -> str:
    return f"{'>' if run.code is None else ''}{run.cpu * 1000:,.1f} ms"


def show(name: str, ours: Run, result: str, beside: tuple[str, Run] | None = None) -> None:
    line = f"{name:<58} {duration(ours):>12} {ours.peak_bytes / 1e6:5.0f} MB  {result:<22}"
    if beside:
        label, other = beside
        ratio = (
            f"{other.cpu / ours.cpu:.1f}x faster" if other.cpu >= ours.cpu else f"{ours.cpu / other.cpu:.1f}x SLOWER"
        )
        if ours.code is None and other.code is None:
            ratio = "no ratio"
        elif ours.code is None or other.code is None:
            ratio = f">{ratio}"
        line += f" {ratio:>15}  {duration(other):>12} {other.peak_bytes / 1e6:5.0f} MB  {label}"
    print(line.rstrip(), flush=True)


def show_growth(name: str, small: Run, large: Run, result: str) -> None:
    show(name, large, f"{result:<22} {large.cpu / small.cpu:>11.1f}x of  {duration(small):>12}")


def published(c: Comparison, name: str, *, file: str, known: str, flags: tuple[str, ...] = ()) -> None:
    if not c.test_data:
        return print(f"{name:<58} needs --test-data")
    c.beside_porcupine(name, c.bench.converted(c.test_data / "kv" / file, "jsonl"), "kv", known, flags=flags)


def etcd(c: Comparison, name: str) -> None:
    if not c.test_data:
        return print(f"{name:<58} needs --test-data")
    # One of the published logs is empty.
    for log in c.test_data.glob("jepsen/etcd_*.log"):
        if log.stat().st_size:
            c.bench.converted(log, "jsonl", "etcd")
    c.beside_porcupine(name, c.bench.scratch / "etcd", "cas-register", None)


def knossos(c: Comparison, name: str, *, driver: Path | None, data: Path | None) -> None:
    if not data:
        return print(f"{name:<58} needs --knossos-data")
    folder = c.bench.scratch / "knossos"
    folder.mkdir()
    for history in data.glob("cas-register/*/*.edn"):
        (folder / history.name).write_bytes(history.read_bytes())
    ours, verdicts = c.check(folder, "cas-register")
    if not driver:
        return show(name, ours, summary(verdicts))
    peer, output = c.best([driver, "cas-register", folder, "1h"])
    # To Knossos, a history without operations is valid.
    expected = ["holds" if verdict == "empty" else verdict for verdict in verdicts]
    c.agree(ours, expected, [json.loads(line)["verdict"] for line in output.splitlines()])
    show(name, ours, summary(verdicts), ("Knossos", peer))


def generated(c: Comparison, name: str, *, shape: History, variant: int = 0, limit: int = SEARCH_LIMIT) -> None:
    c.beside_porcupine(name, c.bench.file(shape, variant), shape.model, None if shape.flaw else "holds", limit)


def other_names(c: Comparison, name: str) -> None:
    own, spelled = History("kv", 1_000_000, 50, 1_000), Spelled("kv", 1_000_000, 50, 1_000, spelling="other names")
    c.beside_porcupine(name, c.bench.file(own), "kv", "holds", spelled=c.bench.file(spelled))


def write_for_fastlin(history: Path, model: str, to: Path) -> None:
    """Its format has no timeouts, and -1 is the result of a removal that finds nothing."""
    methods = {"enqueue": "enq", "dequeue": "deq", "push": "push", "pop": "pop"}
    with history.open() as lines, to.open("w") as file:
        print("#", model.removeprefix("fifo-"), file=file)
        for row in map(json.loads, lines):
            value = row.get("input", row["output"])
            print(methods[row["f"]], -1 if value is None else value, row["call"], row["return"], file=file)


def fastlin(c: Comparison, name: str, *, shape: History) -> None:
    path = c.bench.file(shape)
    ours, verdicts = c.check(path, shape.model)
    c.agree(ours, verdicts, ["holds"])
    if not c.fastlin:
        return show(name, ours, summary(verdicts))

    converted = c.bench.scratch / "fastlin.log"
    write_for_fastlin(path, shape.model, converted)
    # -x selects its faster method for histories without peeks.
    peer, output = c.best([c.fastlin, "-x", converted])
    theirs = {"1": "holds", "0": "violated", "": "unknown"}[output.strip()]
    if theirs != "unknown":
        c.agree(ours, verdicts, [theirs])
    show(name, ours, summary(verdicts), (f"fastlin, {theirs}", peer))


def valid(c: Comparison, name: str, *, shape: History, level: str) -> None:
    run, verdicts = c.check(c.bench.file(shape), shape.model, "--property", level, limit=10)
    if verdicts != ["unknown"]:
        c.agree(run, verdicts, ["holds"])
    show(name, run, summary(verdicts))


def elle(c: Comparison, name: str, *, shape: History, level: str) -> None:
    path = c.bench.file(shape)
    ours, verdicts = c.check(path, shape.model, "--property", level)
    c.agree(ours, verdicts, ["holds"])
    if not c.elle:
        return show(name, ours, summary(verdicts))
    peer, output = c.best([c.elle, shape.model, path, level], 2 * LIMIT)
    theirs = json.loads(output)["verdict"] if output else "unknown"
    if theirs != "unknown":
        c.agree(ours, verdicts, [theirs])
    show(name, ours, summary(verdicts), (f"Elle, {theirs}", peer))


def strongest(c: Comparison, name: str) -> None:
    (small, _), (large, verdicts) = (
        c.check(c.bench.file(History("kv", n, flaw="stale")), "kv", "--property", "strongest", limit=10)
        for n in (10_000, 100_000)
    )
    show_growth(name, small, large, "unknown" if "unknown" in verdicts else "decided")


def two_threads(c: Comparison, name: str, *, shape: Shape, flags: tuple[str, ...]) -> None:
    """Wall-clock time, so it needs two idle cores."""
    command: Command = [c.bench.binary, "check", c.bench.file(shape), *flags, "--threads"]
    runs = [measure([*command, threads], LIMIT, c.bench.scratch) for _ in range(RUNS) for threads in ("1", "2")]
    for run in runs:
        c.agree(run, run.code, 0)
    one, two = (min(run.wall for run in runs[first::2]) for first in (0, 1))
    print(f"{name:<58} {two * 1000:9,.1f} ms of wall-clock time, {one / two:.2f}x as fast as one thread", flush=True)


def root_names(c: Comparison, name: str, *, verb: str) -> None:
    runs = []
    for names in (1_000, 10_000):
        base, head = (c.bench.file(Traces(3 * names, size=1, names=names), variant) for variant in (0, 1))
        arguments: Command = [base, head] if verb == "diff" else [head, "--reference", base]
        runs.append(c.best(c.bench.causet(verb, *arguments))[0])
    show_growth(name, runs[0], runs[1], "")


def analyze(c: Comparison, name: str) -> None:
    lines = c.bench.file(MILLION)
    from_json, expected = c.counts("analyze", lines)
    c.beside_duckdb(f"{name}, JSON lines", from_json, expected, [FROM_SAMPLED_JSON, FROM_TYPED_JSON], lines)
    from_parquet, counts = c.counts("analyze", c.bench.converted(lines, "parquet"))
    c.agree(from_parquet, counts, expected)
    show(f"{name}, Parquet", from_parquet, f"{MILLION.spans:,} spans", ("Causet from JSON lines", from_json))


def query(c: Comparison, name: str) -> None:
    parquet = c.bench.converted(c.bench.file(MILLION), "parquet")
    run, counts = c.counts("query", parquet, "--by", "operation")
    c.beside_duckdb(name, run, counts, [FROM_PARQUET], parquet)


def rows() -> dict[str, Callable[[Comparison, str], None]]:
    result: dict[str, Callable[[Comparison, str], None]] = {
        "kv, published, 50 clients, valid": partial(published, file="c50-ok.txt", known="holds"),
        "kv, published, 50 clients, violated": partial(published, file="c50-bad.txt", known="violated"),
        "kv, published, 50 clients, violated, --fail-fast": partial(
            published, file="c50-bad.txt", known="violated", flags=("--fail-fast",)
        ),
        "etcd, published, all in one process": etcd,
        "kv, 1M operations": partial(generated, shape=History("kv", 1_000_000, 50, 1_000), limit=LIMIT),
        "kv, 1M operations, other field names": other_names,
    }
    for variant in range(4):
        shape = History("fifo-queue", 1_000, 5, lost=5)
        result[f"fifo-queue, distinct values, 5 % timed out, #{variant}"] = partial(
            generated, shape=shape, variant=variant
        )
    models: list[Literal["fifo-queue", "stack"]] = ["fifo-queue", "stack"]
    for model in models:
        result[f"{model}, 200,000 operations, distinct values"] = partial(fastlin, shape=History(model, 200_000))
        for clients, variant in ((5, 0), (5, 1), (10, 0), (10, 1)):
            shape = History(model, 1_000, clients, values=5)
            result[f"{model}, 5 values, {clients} clients, #{variant}"] = partial(
                generated, shape=shape, variant=variant
            )
        shape = History(model, 1_000, 3, values=5, flaw="swap")
        result[f"{model}, 5 values, 3 clients, two results swapped"] = partial(generated, shape=shape)
    for shape, level in (
        (History("list-append", 10_000), "serializable"),
        (History("multi-register", 10_000, keys=100), "snapshot-isolation"),
        (History("multi-register", 100_000, keys=100), "serializable"),
    ):
        result[f"{shape.model}, {shape.operations:,} transactions, {level}"] = partial(elle, shape=shape, level=level)
    return result | {
        "two threads, a million kv operations": partial(
            two_threads, shape=History("kv", 1_000_000, 50, 1_000), flags=("--model", "kv")
        ),
        "two threads, 100,000 list-append transactions in EDN": partial(
            two_threads, shape=InEdn("list-append", 100_000), flags=("--property", "serializable")
        ),
        "sequential, 50 clients, 1,000 keys, 10,000 operations": partial(
            valid, shape=History("kv", 10_000, 50, 1_000), level="sequential"
        ),
        "strongest, violated kv, 10,000 to 100,000 operations": strongest,
        "transactions, 20 with 3 values": partial(
            valid, shape=History("multi-register", 20, 3, 4, values=3), level="serializable"
        ),
        "transactions, 1,000 with an unread value written twice": partial(
            valid, shape=History("multi-register", 1_000, keys=100, flaw="twice"), level="serializable"
        ),
        "diff, 1,000 to 10,000 names of root spans": partial(root_names, verb="diff"),
        "analyze --reference, 1,000 to 10,000 names of root spans": partial(root_names, verb="analyze"),
        "analyze, 1M spans": analyze,
        "query by operation, 1M spans, Parquet": query,
    }


def main() -> None:
    arguments = parser(__doc__)
    arguments.add_argument("--porcupine", metavar="PATH", type=existing, help="a driver; see benches/README.md")
    arguments.add_argument("--porcupine-rust", metavar="PATH", type=existing, help="a driver; see benches/README.md")
    arguments.add_argument("--fastlin", metavar="PATH", type=existing, help="fastlin's own program")
    arguments.add_argument("--elle", metavar="PATH", type=existing, help="a driver; see benches/README.md")
    arguments.add_argument("--test-data", metavar="DIR", type=existing, help="the folder test_data of Porcupine")
    arguments.add_argument("--duckdb", metavar="PATH", type=existing, help="DuckDB's command-line program")
    arguments.add_argument("--knossos", metavar="PATH", type=existing, help="a driver; see benches/README.md")
    arguments.add_argument("--knossos-data", metavar="DIR", type=existing, help="the folder data of Knossos")
    options = arguments.parse_args()
    beside_knossos = partial(knossos, driver=options.knossos, data=options.knossos_data)
    every = rows()
    every["cas-register, published with Knossos, all in one process"] = beside_knossos
    chosen = {name: row for name, row in every.items() if options.only in name}
    if not chosen:
        arguments.error(f"no row's name contains {options.only!r}")
    # porcupine-rust would check keys in parallel.
    os.environ["RAYON_NUM_THREADS"] = "1"
    with bench(options) as setting:
        comparison = Comparison(
            setting,
            porcupine=options.porcupine,
            porcupine_rust=options.porcupine_rust,
            fastlin=options.fastlin,
            test_data=options.test_data,
            duckdb=options.duckdb,
            elle=options.elle,
        )
        for name, row in chosen.items():
            row(comparison, name)
    if comparison.problems:
        sys.exit("Results differ:\n" + "\n".join(comparison.problems))


if __name__ == "__main__":
    main()
