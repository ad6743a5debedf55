"""Scores `causet analyze` on a folder that `tracebench.py` wrote: faulty nodes found, and false alarms."""

import argparse
import json
import random
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

# How often each normal run is split.
HALVES = 20


def suspects(causet: Path, traces: Path, reference: Path | None = None) -> list[dict[str, Any]]:
    command = [str(causet), "analyze", str(traces), "--report", "json", "--no-config", "--strict"]
    if reference:
        command += ["--reference", str(reference)]
    done = subprocess.run(command, capture_output=True, text=True)
    # A failure must not count as silence.
    if done.returncode != 0:
        sys.exit(f"{' '.join(command)}: exit code {done.returncode}\n{done.stderr}")
    causes: list[dict[str, Any]] = json.loads(done.stdout)["root_causes"]
    return causes


def note(what: str, causes: list[dict[str, Any]]) -> None:
    first = f"{causes[0]['instance'] or causes[0]['service']}: {causes[0]['reason']}" if causes else "no suspect"
    print(f"{what}: {first}")


def finds(causet: Path, run: Path, faulty: list[str], reference: Path | None) -> bool:
    causes = suspects(causet, run, reference)
    found = bool(causes) and causes[0]["instance"] in faulty
    if not found:
        note(f"missed {run.stem} {'with' if reference else 'without'} a reference", causes)
    return found


def alarms(causet: Path, run: Path, reference: Path | None, what: str) -> bool:
    causes = suspects(causet, run, reference)
    if causes:
        note(f"false alarm in {what}", causes)
    return bool(causes)


def alarms_in_halves(causet: Path, run: Path) -> int:
    traces, count = run.read_text().splitlines(keepends=True), 0
    with tempfile.TemporaryDirectory() as folder:
        one, other = Path(folder, "one.jsonl"), Path(folder, "other.jsonl")
        for seed in range(HALVES):
            shuffled = random.Random(seed).sample(traces, len(traces))
            one.write_text("".join(shuffled[::2]))
            other.write_text("".join(shuffled[1::2]))
            count += alarms(causet, one, other, f"halves of {run.stem}, seed {seed}")
    return count


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("causet", type=Path, help="the path of the binary")
    parser.add_argument("folder", type=Path, help="OUT/address or OUT/message")
    args = parser.parse_args()
    causet, folder = args.causet.resolve(), args.folder
    for path in (causet, folder / "runs.json"):
        if not path.is_file():
            parser.error(f"there is no file {path}")
    labels = {folder / f"{name}.jsonl": label for name, label in json.loads((folder / "runs.json").read_text()).items()}
    table = ["| the first suspect is a faulty node | runs | with a reference | without |", "|---|---|---|---|"]
    for title, tuned in (("tuned on", True), ("others", False)):
        runs = {run: label["faulty"] for run, label in labels.items() if label["faulty"] and label["tuned"] == tuned}
        compared, alone = (
            sum(finds(causet, run, faulty, reference) for run, faulty in runs.items())
            for reference in (folder / "reference.jsonl", None)
        )
        table.append(f"| {title} | {len(runs)} | {compared} | {alone} |")
    normal = [run for run, label in labels.items() if not label["faulty"]]
    halves = sum(alarms_in_halves(causet, run) for run in normal)
    whole = sum(alarms(causet, run, None, run.stem) for run in normal)
    print("", *table, "", sep="\n")
    print(f"false alarms: {halves} of {HALVES * len(normal)} random halves of normal runs")
    print(f"false alarms: {whole} of {len(normal)} normal runs without a reference")


if __name__ == "__main__":
    main()
