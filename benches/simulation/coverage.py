"""Runs `--hard` seeds of each built-in algorithm, and shows which lines of the algorithms they never run.

Needs a binary that was built with `-C instrument-coverage`, and rustup's component `llvm-tools`.
Exits with 1 if a seed fails or is undecided.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

SOURCES = "crates/systems/src/algorithms/"
ROOT = Path(__file__).parents[2]

# Why no seed runs some code, with patterns for its `file function`. Tests with real servers run most of it.
REASONS = {
    "replaces a lost disk, which takes an operator": r"rebuild\.rs|paxos/\w+\.rs (highest_round|records|round|record)$",
    "keeps the state in a database, with `--storage disk`": (
        r"raft/(storage|trail)\.rs|layered\.rs|keyspace\.rs"
        r"| (\w+_trail|renew_unanswered_transfers|keep_state_on_disk|has_recovered_state)$"
    ),
    "serves Redis commands or values that no workload has": (
        r"(syntax|transaction|joined|binary|item|namespace|stat|multi_key|interface)\.rs|machine/mod\.rs|cache/reads\.rs"
        r"|cache/table\.rs|spanner/versions\.rs| is_instance$"
    ),
    "serves a user's own algorithm, program or resolver": (
        r"external\.rs|resolver\.rs|contexts\.rs|transfer\.rs (new|default|take)$| (resolving|executed)$"
    ),
    "reports a broken invariant": r"(invariants|audit|agreement)\.rs",
    "describes a state for metrics, errors or the exhaustive search": (
        r" (fmt|expecting|write_state|known_leader|log_status|is_cache|eq)$"
    ),
    "describes an algorithm, or is computed while compiling": r"about\.rs|workloads\.rs",
}
OTHER = "listed above: mostly answers to input that no correct node sends, and single lines for the reasons here"


@dataclass(frozen=True)
class Line:
    file: str
    number: int
    is_run: bool


def output_of(*command: str | Path) -> str:
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def llvm_tool(name: str) -> Path:
    return Path(output_of("rustc", "--print", "target-libdir").strip()).parent / "bin" / name


def run_instrumented(command: list[str | Path], profile: Path) -> str:
    """Returns the report. It runs on one thread, since the counters are not atomic."""
    command = [*command, "--threads", "1", "--report", "json"]
    environment = {**os.environ, "LLVM_PROFILE_FILE": str(profile)}
    return subprocess.run(command, capture_output=True, text=True, env=environment, check=False).stdout


def passes(causet: Path, system: str, seeds: str, folder: Path) -> bool:
    command: list[str | Path] = [causet, "simulate", system, "--hard", "--seeds", seeds, "--out", folder / system]
    report = json.loads(run_instrumented(command, folder / f"{system}.profraw"))

    search = report["search"]
    print(f"{system}: {search['seeds']} seeds, {search['failed']} failed, {len(search['undecided'])} undecided")
    for seed in search["failures"] + search["undecided"]:
        print(f"    {json.dumps(seed)}")
    return bool(report["verdict"] == "holds")


def measured_lines(causet: Path, profiles: list[Path]) -> list[Line]:
    merged = profiles[0].with_suffix(".profdata")
    output_of(llvm_tool("llvm-profdata"), "merge", "--sparse", "--output", merged, *profiles)
    tracefile = output_of(llvm_tool("llvm-cov"), "export", "--format=lcov", f"--instr-profile={merged}", causet)

    lines = []
    file = ""
    for record in tracefile.splitlines():
        if record.startswith("SF:"):
            file = record.partition(SOURCES)[2]
        elif record.startswith("DA:") and file:
            number, count = record.removeprefix("DA:").split(",")
            lines.append(Line(file, int(number), int(count) > 0))
    return lines


def place_of(line: Line) -> str:
    """The file and the function of a line, such as `raft/trail.rs extend`."""
    above = (ROOT / SOURCES / line.file).read_text().splitlines()[: line.number]
    functions = re.findall(r"\bfn (\w+)", "\n".join(above))
    return f"{line.file} {functions[-1] if functions else ''}"


def show_coverage(of_seeds: list[Line], of_bugs: list[Line]) -> None:
    run_with_bugs = {(line.file, line.number) for line in of_bugs if line.is_run}
    counts: Counter[str] = Counter()

    for line in of_seeds:
        if line.is_run:
            counts["run by the seeds"] += 1
        elif (line.file, line.number) in run_with_bugs:
            counts["run with seeded bugs, or by their scripts"] += 1
        else:
            place = place_of(line)
            reason = next((reason for reason, places in REASONS.items() if re.search(places, place)), OTHER)
            counts[reason] += 1
            if reason == OTHER:
                print(f"never run: {SOURCES}{line.file}:{line.number}")

    for reason, count in counts.most_common():
        print(f"{count:6} {reason}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("causet", type=Path)
    parser.add_argument("--seeds", default="1..1000", help="those of each algorithm")
    arguments = parser.parse_args()

    registry = json.loads(output_of(arguments.causet, "list", "systems", "--report", "json"))
    systems = [entry["id"] for entry in registry["entries"]]

    with tempfile.TemporaryDirectory() as name, ThreadPoolExecutor(os.cpu_count()) as pool:
        folder = Path(name)
        of_bugs = folder / "mutants.profraw"
        bugs = pool.submit(run_instrumented, [arguments.causet, "mutants"], of_bugs)
        results = list(pool.map(lambda system: passes(arguments.causet, system, arguments.seeds, folder), systems))
        bugs.result()

        of_seeds = [folder / f"{system}.profraw" for system in systems]
        show_coverage(measured_lines(arguments.causet, of_seeds), measured_lines(arguments.causet, [of_bugs]))
    return int(not all(results))


if __name__ == "__main__":
    sys.exit(main())
