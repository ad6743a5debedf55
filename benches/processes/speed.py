"""The speed of the analyses of traces, beside an earlier binary and DuckDB: verbs, stages, formats and shapes."""

import re
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

from harness import Bench, Command, Run, bench, existing, measure, parser

HERE = Path(__file__).parent
LIMIT_SECONDS = 120
# The N of each shape of gen_shapes.py, which is compared with a tenth of it.
SHAPES = {
    **dict.fromkeys(["plain", "names", "sql", "keys", "large"], 100_000),
    **{"routes": 500, "services": 2000, "pods": 3000},
    **dict.fromkeys(["wide", "failing", "parallel", "tree", "deep", "links"], 100_000),
}
# A sample belongs to the innermost stage on its stack, so what several stages share does not count for the first.
STAGES = {
    "reading": r"causet_formats::|pipeline::inputs::read|store::builder",
    "classes, parents, table": r"classes::classify|table::walk|family::stated_parents|"
    r"(Family>?|CallTable|Operations|Works)::new",
    "causal order": r"causal::graph::(lamport|stated|build|problems)",
    "overview": r"::overview::|latency::(bottlenecks|profile)",
    "detectors": r"::detect::",
    "comparisons": r"::compare::",
    "root causes": r"::root_cause::",
    "private values, report": r"::private::|causet_render::",
}
COUNTED_SPANS = 100_000
# For each span of the input, about a fifth above what was measured in a release build.
MAX_INSTRUCTIONS = {"analyze": 24_200, "diff": 19_600, "gate": 10_300}
DUCKDB = """SET threads = 1;
SELECT s.name, count(*), count(*) FILTER (s.status.code = 2),
       quantile_disc(s.endTimeUnixNano::UBIGINT - s.startTimeUnixNano::UBIGINT, [0.5, 0.9, 0.99])
FROM (SELECT unnest(c.spans) AS s FROM (SELECT unnest(r.scopeSpans) AS c FROM (SELECT unnest(resourceSpans) AS r
FROM read_json('{}', format = 'newline_delimited', sample_size = 20)))) GROUP BY s.name"""


def described(run: Run) -> str:
    return f"{'over' if run.code is None else '':4} {run.cpu:6.2f} s {run.peak_bytes / 1e6:5.0f} MB"


def stage_of(stack: str) -> str:
    stages = (stage for frame in stack.splitlines() for stage, pattern in STAGES.items() if re.search(pattern, frame))
    return next(stages, "other")


@dataclass(frozen=True)
class Speed:
    bench: Bench
    before: Path | None
    duckdb: Path | None
    count: int
    runs: int

    def generated(self, name: str, generator: Command) -> Path:
        path = self.bench.cache / name
        if not path.exists():
            partial = path.with_suffix(".partial")
            with partial.open("wb") as file:
                subprocess.run(generator, stdout=file, stderr=subprocess.DEVNULL, check=True)
            partial.replace(path)
        # Otherwise the first command would pay for reading it from the disk.
        subprocess.run(["cat", path], stdout=subprocess.DEVNULL, check=True)
        return path

    def spans(self, count: int, encoding: str = "pb", variant: int = 0, batch: int = 512) -> Path:
        seed = self.bench.seed + variant
        options = [f"-n={count}", f"-f={encoding}", f"-seed={seed}", f"-batch={batch}"]
        return self.generated(
            f"spans-{count}-{seed}-{batch}.{encoding}", ["go", "run", HERE / "gen_spans.go", *options]
        )

    def shape(self, name: str, size: int) -> Path:
        seed = str(self.bench.seed)
        return self.generated(
            f"{name}-{size}-{seed}.json", [sys.executable, HERE / "gen_shapes.py", name, str(size), seed]
        )

    def commands(self, count: int) -> dict[str, Command]:
        config = self.bench.scratch / "gate.toml"
        config.write_text("""[[expect]]\nthat = 'latency.p99("frontend") < "500ms"'\n""")
        return {
            "analyze": ["analyze", self.spans(count)],
            "diff": ["diff", self.spans(count), self.spans(count, variant=1)],
            "gate": ["gate", self.spans(count), "--config", config],
        }

    def binaries(self) -> list[Path]:
        return [self.bench.binary, *filter(None, [self.before])]

    def fastest(self, commands: list[Command], codes: tuple[int, ...] = (0, 1, 3), clock: str = "cpu") -> list[Run]:
        """The commands take turns, so that other load slows them alike."""
        rounds = [
            [measure(command, LIMIT_SECONDS, self.bench.scratch) for command in commands] for _ in range(self.runs)
        ]
        for run in (run for runs in rounds for run in runs):
            if run.code is not None and run.code not in codes:
                sys.exit(f"{run.command}: exit code {run.code}\n{run.errors}")
        return [min(runs, key=lambda run: getattr(run, clock)) for runs in zip(*rounds, strict=True)]

    def row(self, name: str, arguments: Command) -> Run:
        now, *before = self.fastest([[binary, *arguments, "--threads", "1"] for binary in self.binaries()])
        beside = "".join(f"   before {described(run)} {run.cpu / now.cpu:5.1f}x" for run in before)
        print(f"{name:40}{described(now)}{beside}", flush=True)
        return now

    def verbs(self) -> None:
        for name, arguments in self.commands(self.count).items():
            self.row(name, arguments)

        lines = self.spans(self.count, "json")
        ours = self.row("analyze, JSON", ["analyze", lines])
        for where in ("error", "trace.duration>28ms", "trace.duration>10ms", "trace.duration>1ms"):
            selection = self.row(f"  --where {where}", ["analyze", lines, "--where", where])
            print(f"  {selection.cpu / ours.cpu:.2f} of one analyze")
        if self.duckdb:
            query = DUCKDB.format(str(lines).replace("'", "''"))
            (theirs,) = self.fastest([[self.duckdb, "-no-init", "-c", query]], codes=(0,))
            print(f"{'DuckDB, JSON':40}{described(theirs)} {theirs.cpu / ours.cpu:5.1f}x")

    def threads(self) -> None:
        for binary in self.binaries():
            one, two = self.fastest(
                [[binary, "analyze", self.spans(self.count, "json"), "--threads", n] for n in "12"], clock="wall"
            )
            print(f"{binary}: {one.wall:.2f} s of wall-clock time, {two.wall:.2f} s on two: {one.wall / two.wall:.2f}x")

    def formats(self) -> None:
        self.row("analyze, Parquet", ["analyze", self.bench.converted(self.spans(self.count), "parquet")])
        for encoding in ["pb", "json"]:
            self.row(f"analyze, {encoding}", ["analyze", self.spans(self.count, encoding)])
            for batch in [512, 1]:
                self.row(
                    f"query, {encoding}, {batch} in a message", ["query", self.spans(self.count, encoding, 0, batch)]
                )

    def shapes(self) -> None:
        for name, size in SHAPES.items():
            small, large = (
                self.row(f"analyze, {name} {n}", ["analyze", self.shape(name, n)]) for n in [size // 10, size]
            )
            print(f"  ten times the input: {large.cpu / small.cpu:.1f}x")

    def stages(self) -> None:
        """Needs perf, and binaries with symbols and frame pointers."""
        data, columns = self.bench.scratch / "perf.data", []
        for binary in self.binaries():
            record: Command = ["perf", "record", "-qg", "-e", "cpu-clock", "-F", "1000", "-o", data]
            subprocess.run(
                [*record, binary, "analyze", self.spans(self.count), "--threads", "1"], capture_output=True, check=True
            )
            stacks = subprocess.check_output(["perf", "script", "-i", data, "-F", "ip,sym"], text=True)
            columns.append(Counter(map(stage_of, stacks.strip().split("\n\n"))))
        for stage in [*STAGES, "other"]:
            print(f"{stage:40}" + "   before ".join(f"{samples[stage] / 1000:6.2f} s" for samples in columns))

    def instructions(self) -> None:
        """Needs valgrind. Unlike times, these counts do not depend on other load."""
        counts, too_slow = self.bench.scratch / "cachegrind.out", []
        valgrind = ["valgrind", "--tool=cachegrind", "--cache-sim=no", f"--cachegrind-out-file={counts}"]
        for name, arguments in self.commands(COUNTED_SPANS).items():
            run = measure([*valgrind, *self.bench.causet(*arguments)], LIMIT_SECONDS, self.bench.scratch)
            if run.code not in (0, 1, 3):
                sys.exit(f"{run.command}: exit code {run.code}\n{run.errors}")
            spans = COUNTED_SPANS * (2 if name == "diff" else 1)
            each = int(counts.read_text().rpartition("summary:")[2]) // spans
            counts.unlink()
            print(f"{name:40}{each:6,} instructions for a span, of at most {MAX_INSTRUCTIONS[name]:,}")
            if each > MAX_INSTRUCTIONS[name]:
                too_slow.append(name)
        if too_slow:
            sys.exit(f"too many instructions: {', '.join(too_slow)}")


def main() -> None:
    arguments = parser(__doc__)
    arguments.add_argument("--before", metavar="PATH", type=existing, help="an earlier binary")
    arguments.add_argument("--duckdb", metavar="PATH", type=existing, help="DuckDB's command-line program")
    arguments.add_argument("--spans", type=int, default=1_000_000, help="of the realistic inputs")
    arguments.add_argument("--runs", type=int, default=3, help="the fastest of so many counts")
    options = arguments.parse_args()

    every = [Speed.verbs, Speed.threads, Speed.formats, Speed.shapes, Speed.stages, Speed.instructions]
    parts = [part for part in every if options.only in part.__name__]
    if not parts:
        arguments.error(f"--only: the parts are {', '.join(part.__name__ for part in every)}")
    with bench(options) as setting:
        for part in parts:
            print(f"== {part.__name__}", flush=True)
            part(Speed(setting, options.before, options.duckdb, options.spans, options.runs))


if __name__ == "__main__":
    main()
