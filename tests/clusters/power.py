#!/usr/bin/env python3
"""Tests the fault `power-loss` from both sides, and prints the results.

Each wrong node of testdata/programs/nodes/crash_safety.py must be caught within a minute, and its correction must
hold. Each durable store must hold through a number of power losses, of which only those after an acknowledged write
count.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

from findings import absolute, install

ROOT = Path(__file__).resolve().parents[2]
MISTAKES = ["rewrite", "rename", "pointer", "dsync", "folder"]
OPTIONS = "--faults power-loss --rate 60 --settle 30s --report json"
QUICKLY = "--workload lin-kv --fault-interval 300ms"
# All but `clocks`, which stores nothing for its clients.
INCLUDED_SYSTEMS = "raft paxos multi-paxos zab cache two-phase three-phase kv spanner mapreduce chain filestore"
# By name: the arguments of `causet run`, and the packages.
STORES = {
    "sqlite": (f"examples/findings/sqlite.toml {QUICKLY}", []),
    "lmdb": (f"examples/findings/lmdb.toml {QUICKLY}", ["pip:lmdb"]),
    "redis": (f"examples/clusters/redis-always.toml --property linearizable {QUICKLY}", ["apt:redis-server"]),
    "etcd": (f"examples/findings/etcd-single.toml {QUICKLY}", ["apt:etcd-server"]),
    "postgres": (f"tests/clusters/postgres-single.toml --property linearizable {QUICKLY}", ["apt:postgresql"]),
    **{system: (f"{system} --fault-interval 700ms", []) for system in INCLUDED_SYSTEMS.split()},
}


def run(causet: Path, arguments: str, out: Path, programs: list[Path]) -> Any:
    path = os.pathsep.join([*map(str, programs), os.environ["PATH"]])
    environment = {**os.environ, "PATH": path, "SAFE": "1", "PYTHONDONTWRITEBYTECODE": "1"}
    command = [str(causet), "run", "--out", str(out), *OPTIONS.split(), *arguments.split()]
    report = subprocess.run(command, cwd=ROOT, env=environment, stdout=subprocess.PIPE, check=False).stdout
    out.with_suffix(".json").write_bytes(report)
    return json.loads(report)


def is_write(operation: Any) -> bool:
    if operation["f"] == "txn":
        return any(step[0] != "r" for step in operation["input"])
    return operation["f"] not in ("read", "get", "learn")


def losses_after_writes(report: Any, out: Path) -> int:
    history = map(json.loads, (out / "history.jsonl").read_text().splitlines())
    acknowledged = [op for op in history if op["status"] == "ok" and op["output"] is not False]
    times = [op["return"] for op in acknowledged if is_write(op)]

    losses, restart = 0, 0
    for fault in report["run"]["faults"]:
        losses += any(restart < returned < fault["start_ns"] for returned in times)
        restart = fault["end_ns"]
    return losses


def catch(mistake: str, args: argparse.Namespace) -> bool:
    node = f"--nodes 1 {QUICKLY} --op-timeout 300ms --bin python3 -- testdata/programs/nodes/crash_safety.py {mistake}"
    begin = time.monotonic()
    wrong = run(args.causet, f"--duration 50s {node}", args.out / mistake, [])
    seconds = time.monotonic() - begin
    fixed = run(args.causet, f"--duration 20s {node} fixed", args.out / f"{mistake}-fixed", [])

    violated = [result["property"] for result in wrong["results"] if result["verdict"] == "violated"]
    print(f"{mistake}: violates {violated} in a run of {seconds:.0f} s; corrected: {fixed['verdict']}", flush=True)
    return bool(violated) and seconds < 60 and fixed["verdict"] == "holds"


def endure(store: str, args: argparse.Namespace) -> bool:
    arguments, packages = STORES[store]
    programs = [folder for package in packages for folder in install(package, args.cache)]

    losses = changes = 0
    while losses < args.losses:
        report = run(args.causet, f"--duration 30s {arguments}", args.out / store, programs)
        if report["verdict"] != "holds":
            print(f"{store}: {report['verdict']} after {losses} power losses; see {args.out / store}.json", flush=True)
            return False
        losses += losses_after_writes(report, args.out / store)
        changes += len(report["run"].get("disk_changes", []))

    print(f"{store}: holds through {losses} power losses, which changed a file {changes} times", flush=True)
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("causet", type=absolute)
    parser.add_argument("names", nargs="*", default=[*MISTAKES, *STORES], help="by default all: %(default)s")
    parser.add_argument("--losses", type=int, default=100)
    parser.add_argument("--cache", type=absolute, default=Path.home() / ".cache/causet-findings", help="for packages")
    parser.add_argument("--out", type=absolute, help="for the runs; by default a temporary folder")
    args = parser.parse_args()
    if unknown := set(args.names) - {*MISTAKES, *STORES}:
        parser.error(f"unknown: {', '.join(unknown)}")
    args.out = args.out or Path(tempfile.mkdtemp())
    args.out.mkdir(parents=True, exist_ok=True)

    results = [catch(name, args) if name in MISTAKES else endure(name, args) for name in args.names]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
