#!/usr/bin/env python3
"""Checks that accepting one known bug neither fails later runs nor hides a second bug.

A simulated store has two of the independent bugs in `BUGS`. Concurrent clients run a random workload on several keys,
which listings join. For each ordered pair of bugs, the oracle

1. records a run with the first bug, and accepts it as `causet baseline write` advises: with the suppressions that it
   prints, or else with the baseline;
2. gates RUNS fresh workloads with the first bug, each of which must pass;
3. gates RUNS fresh workloads that also show the second bug, each of which must fail with the exit code 1.

A run *shows* a bug if the clients' own observations prove it, which the simulation decides without Causet. The exit
code is 0 if every result is right.
"""

from __future__ import annotations

import argparse
import itertools
import json
import random
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

BUGS = {
    "stale-cache": "some reads come from a cache that no write invalidates",
    "corruption": "some reads return a value with a changed character",
    "ignored-condition": "some conditional writes succeed although their condition is false",
}
# The chance that a bug affects an operation that it can affect.
BUG_RATE = 0.2
TIMEOUT_RATE = 0.02

KEYS = [f"files/{name}" for name in "abcde"]
CLIENTS = 4
OPERATIONS_PER_CLIENT = 50
WEIGHTS = {"get": 45, "put": 22, "put-if": 20, "delete": 5, "list": 8}

# `kv` states a condition as a `cas` of values, and `versioned-kv` as an If-Match with an ETag.
MODELS = ["kv", "versioned-kv"]


@dataclass
class Operation:
    client: int
    kind: str
    key: str
    call: int
    takes_effect: int
    returns: int
    timed_out: bool
    # The write whose value a read returned, or that the condition of a write names.
    source: Operation | None = None
    value: str | None = None
    has_written: bool = False
    listing: list[str] | None = None
    bug: str | None = None

    @property
    def etag(self) -> str:
        return f"etag-of-{self.value}"

    def precedes(self, other: Operation) -> bool:
        return not self.timed_out and self.returns < other.call


class Store:
    """Applies operations one at a time. `bugs` maps each bug to the keys that it affects."""

    def __init__(self, rng: random.Random, bugs: dict[str, list[str]]) -> None:
        self.rng = rng
        self.bugs = bugs
        # The last write of each key that is present, as the database, the cache and each client know it.
        self.database: dict[str, Operation] = {}
        self.cache: dict[str, Operation | None] = {}
        self.last_seen: dict[tuple[int, str], Operation | None] = {}

    def strikes(self, bug: str, key: str) -> bool:
        return key in self.bugs.get(bug, []) and self.rng.random() < BUG_RATE

    def apply(self, operation: Operation) -> None:
        if operation.kind == "get":
            self.get(operation)
        elif operation.kind == "list":
            operation.listing = sorted(self.database)
        elif operation.kind == "delete":
            self.database.pop(operation.key, None)
        else:
            self.put(operation)

    def get(self, read: Operation) -> None:
        read.source = self.database.get(read.key)
        if read.key in self.cache and self.strikes("stale-cache", read.key):
            if self.cache[read.key] is not read.source:
                read.source, read.bug = self.cache[read.key], "stale-cache"
        else:
            self.cache[read.key] = read.source

        if read.source is not None:
            read.value = read.source.value
            if self.strikes("corruption", read.key):
                read.value, read.bug = f"{read.value}".replace("v", "w"), "corruption"
        if not read.timed_out:
            self.last_seen[read.client, read.key] = read.source

    def put(self, write: Operation) -> None:
        write.value = f"v{write.client}-{write.call}"
        if write.kind == "put-if":
            write.source = self.last_seen.get((write.client, write.key))
        if write.source is None:
            write.kind = "put"
        elif write.source is not self.database.get(write.key):
            if not self.strikes("ignored-condition", write.key):
                return
            write.bug = "ignored-condition"

        write.has_written = True
        self.database[write.key] = write


def simulate(rng: random.Random, bugs: dict[str, list[str]]) -> list[Operation]:
    """A run of a fresh workload, in the order of the calls."""
    operations = []
    for client in range(CLIENTS):
        now = 0
        for kind in rng.choices(list(WEIGHTS), list(WEIGHTS.values()), k=OPERATIONS_PER_CLIENT):
            call = now + rng.randint(1, 1000)
            takes_effect = call + rng.randint(1, 1000)
            now = takes_effect + rng.randint(1, 1000)
            timed_out = rng.random() < TIMEOUT_RATE
            operations.append(Operation(client, kind, rng.choice(KEYS), call, takes_effect, now, timed_out))

    store = Store(rng, bugs)
    for operation in sorted(operations, key=lambda operation: operation.takes_effect):
        store.apply(operation)
    return sorted(operations, key=lambda operation: operation.call)


def shows(run: list[Operation], bug: str) -> bool:
    """Whether a result proves the bug to the clients. Concurrency or a timeout can excuse a wrong step of the store."""
    for operation in run:
        if operation.bug != bug or operation.timed_out:
            continue
        if bug == "corruption":
            return True

        # The operation relied on a value that an unconditional write, which no bug affects, had certainly replaced.
        source = operation.source
        puts = (other for other in run if other.kind == "put" and other.key == operation.key)
        if source is not None and any(source.precedes(put) and put.precedes(operation) for put in puts):
            return True
    return False


def request_and_response(operation: Operation, model: str) -> tuple[str, object, object]:
    """The function, the input and the output of an operation."""
    source, value = operation.source, operation.value
    if operation.kind == "list":
        return "list", "files/", operation.listing
    if operation.kind == "delete":
        return "delete", None, None

    if model == "kv":
        if operation.kind == "get":
            return "get", None, value
        if source is None:
            return "put", value, None
        return "cas", [source.value, value], operation.has_written

    if operation.kind == "get":
        return "get", None, None if source is None else {"value": value, "etag": source.etag}
    if source is None:
        return "put", value, operation.etag
    return "put", {"value": value, "if_match": source.etag}, operation.etag if operation.has_written else False


def history(run: list[Operation], model: str) -> str:
    """The run as a recorder writes it."""
    lines: list[dict[str, object]] = []
    for operation in run:
        function, argument, result = request_and_response(operation, model)
        key = None if function == "list" else operation.key
        line = {"process": f"c{operation.client}", "f": function, "key": key, "input": argument, "call": operation.call}
        if operation.timed_out:
            lines.append({**line, "status": "info"})
        else:
            lines.append({**line, "return": operation.returns, "output": result, "status": "ok"})

    lines[0] |= {"time_unit": "ns", "recorder": "causet"}
    return "".join(json.dumps(line) + "\n" for line in lines)


def printed_suppressions(report: str) -> str:
    """The `[[suppress]]` tables of a report, as a user would copy them."""
    tables = re.findall(r"^ *\[\[suppress\]\]\n(?: *[\w-]+ = .*\n)+", report, re.MULTILINE)
    return "\n".join(tables)


class Project:
    """A directory with a `causet.toml` that gates the history of a store with two bugs."""

    def __init__(self, causet: str, directory: Path, seed: int, first: str, second: str) -> None:
        self.causet = causet
        self.directory = directory
        self.name = f"{seed}-{first}-then-{second}"
        self.rng = random.Random(self.name)
        self.model = self.rng.choice(MODELS)
        # A bug affects every key, or only one, as if that were on a bad shard.
        self.keys = {bug: self.rng.choice([KEYS, [self.rng.choice(KEYS)]]) for bug in (first, second)}
        self.output = ""

        config = f'[[check]]\ninputs = ["history.jsonl"]\nmodel = "{self.model}"\nstarts-empty = true\n'
        (directory / "causet.toml").write_text(config)

    def record(self, bugs: list[str], *, must_show: str | None = None) -> None:
        while True:
            run = simulate(self.rng, {bug: self.keys[bug] for bug in bugs})
            if must_show is None or shows(run, must_show):
                break
        (self.directory / "history.jsonl").write_text(history(run, self.model))

    def run(self, *arguments: str) -> int:
        command = [self.causet, *arguments, "--color=never"]
        done = subprocess.run(command, cwd=self.directory, capture_output=True, encoding="utf-8", check=False)
        self.output = done.stdout + done.stderr
        return done.returncode

    def accept(self) -> str | None:
        """Follows the advice of `baseline write`, and returns what accepts the bug; None if the command failed."""
        if self.run("baseline", "write") != 0:
            return None
        (self.directory / "advice.txt").write_text(self.output, encoding="utf-8")
        shutil.copy(self.directory / "history.jsonl", self.directory / "accepted.jsonl")

        suppressions = printed_suppressions(self.output)
        if not suppressions:
            return "baseline"
        with (self.directory / "causet.toml").open("a", encoding="utf-8") as config:
            config.write(f"\n{suppressions}")
        return "suppression"

    def keep(self, directory: Path | None, case: str) -> None:
        if directory is None:
            return
        (self.directory / "output.txt").write_text(self.output, encoding="utf-8")
        shutil.copytree(self.directory, directory / f"{self.name}-{case}", dirs_exist_ok=True)


@dataclass
class Score:
    first: str
    second: str
    model: str
    accepted_by: str | None
    reruns_passed: int = 0
    second_bugs_caught: int = 0


def examine(project: Project, first: str, second: str, runs: int, keep: Path | None) -> Score:
    project.record([first], must_show=first)
    score = Score(first, second, project.model, project.accept())
    if score.accepted_by is None:
        project.keep(keep, "baseline")
        return score

    for number in range(runs):
        project.record([first])
        if (code := project.run("gate")) == 0:
            score.reruns_passed += 1
        else:
            project.keep(keep, f"rerun-{number}-exit-{code}")

        project.record([first, second], must_show=second)
        if (code := project.run("gate")) == 1:
            score.second_bugs_caught += 1
        else:
            project.keep(keep, f"both-{number}-exit-{code}")
    return score


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("causet", help="the binary")
    parser.add_argument("seed", type=int)
    parser.add_argument("runs", type=int, help="the number of reruns, and of runs with both bugs, for each pair")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="save the project of each wrong result here")
    args = parser.parse_args()
    causet = str(Path(shutil.which(args.causet) or args.causet).resolve())

    def work(pair: tuple[str, ...]) -> Score:
        first, second = pair
        with tempfile.TemporaryDirectory() as directory:
            project = Project(causet, Path(directory), args.seed, first, second)
            return examine(project, first, second, args.runs, args.keep)

    with ThreadPoolExecutor(2) as pool:
        scores = list(pool.map(work, itertools.permutations(BUGS, 2)))

    print(f"{'accepted bug':<19}{'second bug':<19}{'model':<14}{'accepted by':<13}{'reruns pass':>12}{'both fail':>11}")
    for score in scores:
        pair = f"{score.first:<19}{score.second:<19}{score.model:<14}{score.accepted_by or 'nothing':<13}"
        print(f"{pair}{score.reruns_passed:>12}{score.second_bugs_caught:>11}")

    total = len(scores) * args.runs
    passed = sum(score.reruns_passed for score in scores)
    caught = sum(score.second_bugs_caught for score in scores)
    print(f"{passed}/{total} reruns pass, {caught}/{total} runs with a second bug fail")
    return int(total == 0 or passed < total or caught < total)


if __name__ == "__main__":
    sys.exit(main())
