"""Runs each verb on inputs of size N and 10 N, and exits with 1 if time or memory grows by more than 13 times."""

import sys
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from harness import Bench, Run, bench, measure, parser
from histories import History
from traces import Traces, span_id

MOST = 13
# N is the first of these sizes that takes `LEAST_CPU` seconds, so that the start of the process hides little.
SIZES = (300, 1_000, 3_000, 10_000, 30_000, 100_000)
LEAST_CPU = 0.04
# Other load only adds time, so a ratio that is too high is measured again: up to this many runs of each size.
RUNS = 3
# Seconds: the `--timeout` of the hard searches, and how much later they may end.
TIMEOUT = 2
GRACE = 1

# Each dimension grows with the whole input. Otherwise a cost of `clients * operations` would look linear.
KV: dict[str, Callable[[int], History]] = {
    "operations": lambda n: History("kv", n),
    "clients": lambda n: History("kv", n, clients=n // 100),
    "keys": lambda n: History("kv", n, keys=n // 10),
}
TRANSACTIONS: dict[str, Callable[[int], History]] = {
    "operations": lambda n: History("list-append", n, keys=100),
    "clients": lambda n: History("list-append", n, clients=n // 100, keys=100),
    "keys": lambda n: History("list-append", n, keys=n // 10),
}
TRACES: dict[str, Callable[[int], Traces]] = {
    "spans": lambda n: Traces(n),
    "names": lambda n: Traces(n, size=5, names=n // 20),
    "instances": lambda n: Traces(n, instances=n // 100),
    "spans of a trace": lambda n: Traces(n, size=n // 10),
}

GATE_OF_TRACES = """
[traces]
inputs = ["{}"]
[analyze]
fail-on = "low"
[[expect]]
that = 'unbroken() and latency.p99 < "1h" and before("step-h", "step-i")'
[[expect]]
that = "errors.rate < 0.001"
"""
GATE_OF_HISTORIES = """
[[check]]
inputs = ["{}"]
"""


@dataclass(frozen=True)
class Parquet:
    traces: Traces


Input = History | Traces | Parquet


@dataclass(frozen=True)
class Call:
    """A command whose inputs are yet to be generated."""

    arguments: tuple[str | Input, ...]
    codes: tuple[int, ...] = (0,)
    # The text of `causet.toml`, and the input that it names.
    config: tuple[str, Input] | None = None

    def run(self, setting: Bench, limit: int) -> Run:
        def word(argument: str | Input) -> str:
            if isinstance(argument, Parquet):
                return str(setting.converted(setting.file(argument.traces), "parquet"))
            return argument if isinstance(argument, str) else str(setting.file(argument))

        # A new folder each time, because `baseline write` leaves a file that changes the next run.
        with tempfile.TemporaryDirectory(dir=setting.scratch) as folder:
            config = self.config[0].format(word(self.config[1])) if self.config else ""
            Path(folder, "causet.toml").write_text(config)
            run = measure(setting.causet(*map(word, self.arguments)), limit, Path(folder))
        return replace(run, command=run.command + config.rstrip().replace("\n", "\n      causet.toml: "))


Row = tuple[str, Callable[[int], Call]]


def check(shape: History, level: str, *more: str) -> Call:
    # `strongest` lists levels, and fails for none of them.
    code = 1 if shape.flaw and level != "strongest" else 0
    return Call(("check", shape, "--model", shape.model, "--property", level, *more), (code,))


def checks(dimension: str, n: int) -> dict[str, Call]:
    kv, lists = KV[dimension](n), TRANSACTIONS[dimension](n)
    calls = {}
    for level in ("linearizable", "sequential", "causal", "strongest"):
        calls[f"check {level}, kv, valid"] = check(kv, level)
        if level != "linearizable":
            calls[f"check {level}, kv, not causal"] = check(replace(kv, flaw="own"), level)
        # A stale read is sure to violate only the levels that respect real time.
        stale = check(replace(kv, flaw="stale"), level)
        if level in ("linearizable", "strongest"):
            calls[f"check {level}, kv, stale read"] = stale
        elif dimension == "clients":
            calls[f"check {level}, kv, stale read"] = replace(stale, codes=(0, 1))
    levels = ["serializable", "snapshot-isolation", "transactional-causal"]
    for level in levels if dimension == "operations" else levels[:1]:
        calls[f"check {level}, lists, valid"] = check(lists, level)
        calls[f"check {level}, lists, violated"] = check(replace(lists, flaw="fractured"), level)
    if dimension == "operations":
        registers = replace(lists, model="multi-register")
        for level in ("strict-serializable", "serializable", "snapshot-isolation"):
            calls[f"check {level}, registers, valid"] = check(registers, level)
        for level in ("serializable", "snapshot-isolation"):
            calls[f"check {level}, registers, old snapshots"] = check(replace(registers, lag=50, lost=2), level)
        calls["check serializable, registers with 100 values"] = check(replace(registers, values=100), "serializable")
        calls["check serializable, registers, violated"] = check(replace(registers, flaw="fractured"), "serializable")
        calls["check linearizable, kv with 5 values, valid"] = check(replace(kv, values=5), "linearizable")
        for shape in (
            History("cas-register", n, 20, lost=10),
            History("counter", n, lost=1),
            History("bank", n, lost=1),
        ):
            name = f"check linearizable, {shape.model} with timeouts"
            calls[f"{name}, valid"] = check(shape, "linearizable")
            calls[f"{name}, old read"] = check(replace(shape, flaw="old"), "linearizable")
        for shape in (History("fifo-queue", n, 3), History("stack", n, 3)):
            calls[f"check linearizable, {shape.model}, valid"] = check(shape, "linearizable")
            calls[f"check linearizable, {shape.model}, violated"] = check(replace(shape, flaw="swap"), "linearizable")
        calls["convert a history"] = Call(("convert", kv, "--to", "jsonl"))
    if dimension == "keys":
        broken = replace(kv, flaw="all")
        for report in ("text", "json", "ndjson", "junit", "sarif", "github", "html", "svg"):
            calls[f"check --report {report}, all keys violated"] = check(broken, "linearizable", "--report", report)
        calls["gate, all keys violated"] = Call(("gate",), (1,), (GATE_OF_HISTORIES, broken))
        calls["baseline write, all keys violated"] = Call(("baseline", "write"), (0,), (GATE_OF_HISTORIES, broken))
    return calls


def analyses(dimension: str, n: int) -> dict[str, Call]:
    normal = TRACES[dimension](n)
    faulty = replace(normal, faulty=True)
    calls = {
        "analyze": Call(("analyze", faulty)),
        "analyze --reference": Call(("analyze", faulty, "--reference", normal)),
        "diff": Call(("diff", normal, faulty)),
        "query": Call(("query", faulty, "--by", "operation,service.instance.id", "--report", "csv")),
        "order --from --to": Call(("order", faulty, "--from", span_id(1), "--to", span_id(n - 1))),
        "order --concurrent-with": Call(("order", faulty, "--concurrent-with", span_id(n // 2))),
        "gate": Call(("gate",), (1,), (GATE_OF_TRACES, faulty)),
        "baseline write": Call(("baseline", "write"), (0,), (GATE_OF_TRACES, faulty)),
        "convert --to parquet": Call(("convert", faulty, "--to", "parquet=out")),
        "analyze --report html": Call(("analyze", faulty, "--report", "html")),
    }
    if dimension == "spans":
        calls["analyze Parquet"] = Call(("analyze", Parquet(faulty)))
        calls["query Parquet"] = Call(("query", Parquet(faulty), "--by", "operation"))
        for to in ("otlp-json", "otlp-proto", "jaeger-json", "zipkin-json", "perfetto", "dot", "folded", "speedscope"):
            calls[f"convert --to {to}"] = Call(("convert", faulty, "--to", f"{to}=out"))
        # These list a vector clock for each event, so their size grows with the instances by definition.
        for to in ("causal-jsonl", "shiviz"):
            calls[f"convert --to {to}"] = Call(("convert", faulty, "--to", f"{to}=out"))
    if dimension == "names":
        for report in ("json", "ndjson", "junit", "sarif", "github"):
            calls[f"analyze --report {report}"] = Call(("analyze", faulty, "--report", report))
        for report in ("json", "html"):
            calls[f"diff --report {report}"] = Call(("diff", normal, faulty, "--report", report))
    return calls


def rows() -> Iterator[Row]:
    def pick(calls: Callable[[str, int], dict[str, Call]], dimension: str, name: str, n: int) -> Call:
        return calls(dimension, n)[name]

    for calls, dimensions in ((checks, KV), (analyses, TRACES)):
        for dimension in dimensions:
            for name in calls(dimension, SIZES[0]):
                yield f"{name}: {dimension}", partial(pick, calls, dimension, name)


def hard_searches() -> dict[str, Call]:
    registers = History("multi-register", 20_000, 1_000, 20, values=10)
    searches = {
        "fifo-queue": (History("fifo-queue", 5_000, 100, values=30, lost=5, flaw="swap"), "linearizable"),
        "stack": (History("stack", 1_000, 20, values=5, lost=2, flaw="swap"), "linearizable"),
        "kv": (History("kv", 20_000, 300, 1, values=100, lost=5, flaw="own"), "linearizable"),
        "sequential": (History("kv", 1_000, flaw="stale"), "sequential"),
        "strongest": (History("kv", 1_000, flaw="stale"), "strongest"),
        "serializable": (registers, "serializable"),
        "snapshot-isolation": (registers, "snapshot-isolation"),
    }
    return {
        f"timeout, {name}": replace(check(shape, level, "--timeout", f"{TIMEOUT}s"), codes=(0, 1, 3))
        for name, (shape, level) in searches.items()
    }


def failure(call: Call, run: Run) -> str:
    if run.code is None:
        return f"killed after {run.cpu:.1f} s"
    return "" if run.code in call.codes else f"exit code {run.code} {run.errors}".strip()


def least(runs: list[Run]) -> tuple[float, float]:
    """Milliseconds and MiB."""
    return min(run.cpu for run in runs) * 1000, min(run.peak_bytes for run in runs) / 2**20


def grow(setting: Bench, limit: int, call: Callable[[int], Call]) -> tuple[str, str, Run]:
    """The figures, what is wrong with them, and the run that shows it."""
    for n in SIZES:
        small = [call(n).run(setting, limit)]
        if wrong := failure(call(n), small[0]):
            return f"{n:>7,}", wrong, small[0]
        if small[0].cpu >= LEAST_CPU:
            # The first run may have been slow by chance, which would hide growth.
            small.append(call(n).run(setting, limit))
            if small[1].cpu >= LEAST_CPU:
                break
    large: list[Run] = []
    while True:
        large.append(call(10 * n).run(setting, limit))
        (ms, mib), (more_ms, more_mib) = least(small), least(large)
        time, memory = more_ms / ms, more_mib / mib
        wrong = failure(call(10 * n), large[-1])
        # Noise does not explain twice the bound.
        if wrong or not MOST < time < 2 * MOST or len(large) == RUNS:
            break
    excess = [what for what, ratio in (("time", time), ("memory", memory)) if ratio > MOST]
    figures = f"{n:>7,} {ms:>6.0f} {more_ms:>7.0f} {time:>6.1f}x {mib:>6.0f} {more_mib:>7.0f} {memory:>6.1f}x"
    return figures, wrong or " and ".join(excess), large[-1]


def stop(setting: Bench, call: Call) -> tuple[str, str, Run]:
    run = call.run(setting, 5 * TIMEOUT)
    late = run.wall - TIMEOUT
    figures = f"ended {late:.2f} s after the timeout" if late >= 0 else "not tested: it ended before the timeout"
    return f"{figures} ({run.cpu:.2f} s of CPU)", failure(call, run) or ("late" if late > GRACE else ""), run


def main() -> None:
    arguments = parser(__doc__)
    arguments.add_argument("--limit", metavar="SECONDS", type=int, default=3, help="of CPU time, for each run")
    options = arguments.parse_args()
    flagged = []
    with bench(options) as setting:
        work = {name: partial(grow, setting, options.limit, call) for name, call in rows()}
        work |= {name: partial(stop, setting, call) for name, call in hard_searches().items()}
        chosen = {name: task for name, task in work.items() if options.only in name}
        if not chosen:
            arguments.error(f"no row's name contains {options.only!r}")
        print(f"{'':<58} {'N':>7} {'ms':>6} {'at 10 N':>7} {'':>7} {'MiB':>6} {'at 10 N':>7}")
        for name, task in chosen.items():
            figures, wrong, run = task()
            print(f"{name:<58} {figures}{f'  FLAGGED: {wrong}' if wrong else ''}", flush=True)
            if wrong:
                flagged.append(name)
                print(f"    {run.command}", flush=True)
    print(f"{len(flagged)} of {len(chosen)} rows are flagged")
    sys.exit(1 if flagged else 0)


if __name__ == "__main__":
    main()
