"""Runs the included systems as real servers under faults: correct ones many times, and known bugs until they show."""

import argparse
import json
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from harness import existing

# The runs of a system take turns with its workloads. `clocks` has no history that a run could check.
WORKLOADS = {
    "raft": ["mixed", "append", "reads"],
    "multi-paxos": ["mixed", "append"],
    "zab": ["mixed", "append"],
    "chain": ["mixed", "append", "reads"],
    "cache": ["reads", "mixed", "append"],
    "kv": ["levels", "strict", "causal", "carts", "keyspaces"],
    "filestore": ["appends", "files"],
    "paxos": ["duel", "watch"],
    "two-phase": ["transfers", "audits"],
    "three-phase": ["transfers", "audits"],
    "spanner": ["mixed", "reads"],
    "mapreduce": ["passages", "address"],
}

# Known bugs that clients can see, and that need no fault of a disk or a clock and no change of the members.
BUGS = {
    "raft/local-read": "--faults partition",
    "raft/follower-read": "--faults partition",
    "raft/ack-before-commit": "--faults partition",
    "raft/half-majority": "--faults partition",
    "raft/no-up-to-date-check": "--faults all",
    "raft/no-dedup": "--faults delay --workload append",
    "raft/unreplicated-progress": "--faults partition",
    "multi-paxos/local-read": "--faults partition",
    "multi-paxos/ack-before-chosen": "--faults partition",
    "multi-paxos/half-majority": "--faults partition",
    "multi-paxos/no-dedup": "--faults delay --workload append",
    "zab/local-read": "--faults partition",
    "zab/commit-without-quorum": "--faults partition",
    "zab/half-majority": "--faults partition",
    "zab/no-dedup": "--faults delay --workload append",
    "chain/ack-at-head": "--faults partition,delay",
    "chain/dirty-read": "--faults partition,delay --option reads=any",
    "chain/removed-tail-serves": "--faults partition",
    "chain/no-dedup": "--faults delay --workload append",
    "cache/not-invalidated": "--faults none",
    "cache/no-read-index": "--faults partition,delay",
    "kv/one-is-strong": "--faults partition",
    "filestore/version-ignored": "--faults delay",
    "filestore/shadow-master": "--faults partition,delay",
    "paxos/ignore-accepted": "--faults partition,delay",
    "paxos/half-majority": "--faults partition",
    "two-phase/timeout-is-yes": "--faults partition",
    "two-phase/abort-on-timeout": "--faults delay",
    "two-phase/unlock-at-vote": "--faults delay",
    "three-phase/unlock-at-vote": "--faults crash",
    "spanner/prepared-ignored": "--faults delay",
    "spanner/unlock-at-prepare": "--faults delay",
    "spanner/retry-is-new": "--faults delay",
    "mapreduce/counts-pairs": "--faults none",
}

# All known bugs that answer before a sync.
UNSYNCED = {
    "raft/ack-before-fsync": "",
    "raft/vote-before-fsync": "",
    "paxos/accept-before-fsync": "",
    "paxos/promise-before-fsync": "",
    "multi-paxos/accept-before-fsync": "",
    "multi-paxos/promise-before-fsync": "",
    "zab/ack-before-fsync": "",
    "zab/newleader-ack-before-fsync": "",
    "zab/diff-logged-late": "",
    "two-phase/commit-before-fsync": "",
    "two-phase/vote-before-fsync": "",
    "three-phase/vote-before-fsync": "",
    "kv/ack-before-fsync": "--workload strict",
    "chain/forward-before-fsync": "",
    "filestore/ack-before-fsync": "",
}

# A known bug counts as caught if a run that shows it has ended within this many seconds.
LIMIT = 60
VERDICTS = {0: "holds", 1: "violated", 3: "inconclusive"}


@dataclass(frozen=True)
class Outcome:
    command: str
    # One of VERDICTS, or `error`.
    verdict: str
    reason: str
    # The properties that it violates.
    violated: list[str]


@dataclass(frozen=True)
class Runner:
    binary: Path
    # The options of all runs.
    common: list[str]
    out: Path
    # The faults of correct systems, and the options of each known bug.
    faults: str
    bugs: dict[str, str]

    def run(self, name: str, arguments: str, seed: int, expected: tuple[str, ...]) -> Outcome:
        """Keeps the files of a run only if its verdict is not expected."""
        folder = self.out / f"{name.replace('/', '-')}-{seed}"
        words = [str(self.binary), "run", *arguments.split(), *self.common, "--seed", str(seed), "--out", str(folder)]
        ended = subprocess.run([*words, "--report", "json"], stdin=subprocess.DEVNULL, capture_output=True, text=True)
        report = json.loads(ended.stdout or "{}")
        causes = [part["cause"] for part in [report, *report.get("results", [])] if part.get("cause")]
        reasons = [error["message"] for error in report.get("errors", [])] + [cause["detail"] for cause in causes]
        verdict = VERDICTS.get(ended.returncode, "error")
        if verdict in expected:
            shutil.rmtree(folder)
        violated = {result["property"] for result in report.get("results", []) if result["verdict"] == "violated"}
        return Outcome(shlex.join(words), verdict, "; ".join(reasons) or ended.stderr.strip(), sorted(violated))

    def correct(self, system: str, seed: int) -> Outcome:
        workload = WORKLOADS[system][seed % len(WORKLOADS[system])]
        return self.run(system, f"{system} --workload {workload} --faults {self.faults}", seed, ("holds",))

    def hunt(self, bug: str, seed: int) -> tuple[Outcome, int, float]:
        """The last run, the number of runs, and the time of all."""
        system, mutant = bug.split("/")
        start, runs = time.monotonic(), 0
        while True:
            arguments = f"{system} --mutant {mutant} {self.bugs[bug]}"
            outcome = self.run(bug, arguments, seed + runs, tuple(VERDICTS.values()))
            runs, elapsed = runs + 1, time.monotonic() - start
            if outcome.verdict in ("violated", "error") or elapsed + elapsed / runs > LIMIT:
                return outcome, runs, elapsed


def correct_systems(runner: Runner, pool: ThreadPoolExecutor, systems: list[str], seeds: range) -> bool:
    """Returns whether no run found a violation or ended with an error."""
    started = {system: [pool.submit(runner.correct, system, seed) for seed in seeds] for system in systems}
    total = Counter[str]()

    def row(name: str, counts: Counter[str]) -> None:
        print(f"{name:<12}", *(f"{counts[verdict]:>4} {verdict}" for verdict in [*VERDICTS.values(), "error"]))

    for system, futures in started.items():
        outcomes = [future.result() for future in futures]
        counts = Counter(outcome.verdict for outcome in outcomes)
        row(system, counts)
        total += counts
        for outcome in outcomes:
            if outcome.verdict != "holds":
                print(f"  {outcome.verdict}: {outcome.reason}\n    {outcome.command}")
        sys.stdout.flush()
    row("all", total)
    return total["violated"] + total["error"] == 0


def known_bugs(runner: Runner, pool: ThreadPoolExecutor, bugs: list[str], seed: int) -> None:
    caught = 0
    for bug, (outcome, runs, elapsed) in zip(bugs, pool.map(lambda bug: runner.hunt(bug, seed), bugs), strict=True):
        is_caught = outcome.verdict == "violated" and elapsed <= LIMIT
        caught += is_caught
        failure = f"error: {outcome.reason}" if outcome.verdict == "error" else "missed"
        result = f"caught by {', '.join(outcome.violated)}" if is_caught else failure
        print(f"{bug:<32} {runs:>2} runs, {elapsed:>2.0f} s: {result}", flush=True)
    print(f"{caught} of {len(bugs)} known bugs caught within {LIMIT} s each")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("causet", type=existing, help="the binary")
    parser.add_argument("--runs", type=int, default=20, help="of each correct system")
    parser.add_argument("--jobs", type=int, default=3, help="runs at a time")
    parser.add_argument("--duration", default="4s", help="of each run")
    parser.add_argument("--rate", default="100", help="operations per second")
    parser.add_argument("--seed", type=int, default=1, help="of the first run")
    parser.add_argument("--only", metavar="WORD", default="", help="`systems`, `bugs`, or a part of a name")
    parser.add_argument("--power-loss", action="store_true", help="this fault, and the bugs that answer before a sync")
    options = parser.parse_args()
    common = ["--duration", options.duration, "--rate", options.rate, "--settle", "5s"]
    unsynced = {bug: f"--faults power-loss {words}" for bug, words in UNSYNCED.items()}
    faults, known = ("power-loss", unsynced) if options.power_loss else ("all", BUGS)
    runner = Runner(options.causet, common, Path(tempfile.mkdtemp(prefix="causet-faults-")), faults, known)
    systems = [system for system in WORKLOADS if options.only == "systems" or options.only in system]
    bugs = [bug for bug in known if options.only == "bugs" or options.only in bug]
    if not systems and not bugs:
        parser.error(f"--only: no name contains {options.only}")
    pool = ThreadPoolExecutor(options.jobs)
    try:
        seeds = range(options.seed, options.seed + options.runs)
        is_correct = not systems or correct_systems(runner, pool, systems, seeds)
        if bugs:
            known_bugs(runner, pool, bugs, options.seed)
    finally:
        pool.shutdown(cancel_futures=True)
        if not any(runner.out.iterdir()):
            runner.out.rmdir()
    return 0 if is_correct else 1


if __name__ == "__main__":
    sys.exit(main())
