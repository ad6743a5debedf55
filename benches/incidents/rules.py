"""Measures what each rule of root causes buys: switches it off, and counts the answers that change.

A FOLDER has labelled recordings (truth.json), regression cases (cases.json as a list), incidents (labels.json), or the
runs of TraceBench (runs.json).
With --tests, the test executable also runs its properties without each rule that the folders do not justify.
"""

import argparse
import json
import os
import re
import subprocess
from collections import defaultdict
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from baseline import blamed, blamed_in_window

REPOSITORY = Path(__file__).resolve().parents[2]
PROPERTIES = ["blame::", "root_cause::", "mixes::", "incidents::", "laws::monotonic"]

Run = subprocess.CompletedProcess[str]


@dataclass(frozen=True)
class Case:
    folder: Path
    # What it is counted under in the first table.
    group: str
    arguments: tuple[str, ...]
    # 1 if the answer is right, 0 if it is wrong, and -1 if it is wrong with high confidence.
    grade: Callable[[Run], int]


def grade_cause(services: list[str], run: Run) -> int:
    likely = [cause for cause in json.loads(run.stdout).get("root_causes", []) if cause["confidence"] != "low"]
    if not likely:
        return int(not services)
    return 1 if likely[0]["service"] in services else -(likely[0]["confidence"] == "high")


def grade_node(faulty: list[str], run: Run) -> int:
    causes = json.loads(run.stdout).get("root_causes", [])
    return int(causes[0]["instance"] in faulty if causes else not faulty)


def grade_text(case: dict[str, Any], run: Run) -> int:
    text = run.stdout + "\n".join(line for line in run.stderr.splitlines() if "DEBUG" not in line)
    has_texts = all(part in text for part in case["contains"]) and not any(part in text for part in case["absent"])
    return int(has_texts and run.returncode in case["exit"])


def recordings(folder: Path) -> list[dict[str, Any]]:
    truth = folder / "truth.json"
    return [run for run in json.loads(truth.read_text()) if "reference" in run] if truth.exists() else []


def cases(folder: Path) -> Iterator[Case]:
    analyze = ("analyze", "--no-config", "--json")
    for run in recordings(folder):
        kind, grade = "faults" if run["services"] else "healthy", partial(grade_cause, run["services"])
        yield Case(folder, f"{kind}, without a reference", (*analyze, run["file"]), grade)
        yield Case(folder, f"{kind}, with one", (*analyze, run["file"], "--reference", run["reference"]), grade)

    if (folder / "runs.json").exists():
        for name, label in json.loads((folder / "runs.json").read_text()).items():
            arguments, grade = (*analyze, f"{name}.jsonl"), partial(grade_node, label["faulty"])
            yield Case(folder, "faulty nodes, without a reference" if label["faulty"] else "healthy", arguments, grade)
            if label["faulty"]:
                yield Case(folder, "faulty nodes, with one", (*arguments, "--reference", "reference.jsonl"), grade)

    listing = folder / "cases.json"
    if (folder / "labels.json").exists():
        labels = json.loads((folder / "labels.json").read_text())
        for name, incident in json.loads(listing.read_text()).items():
            yield Case(
                folder, "incidents", (*analyze, incident["file"]), partial(grade_cause, [labels[name]["service"]])
            )
    elif listing.exists():
        for case in json.loads(listing.read_text()):
            if case["args"][0] in ("analyze", "diff"):
                yield Case(folder, "regression cases", tuple(case["args"]), partial(grade_text, case))


def without(rules: list[str], command: list[str], folder: Path) -> Run:
    settings = {"CAUSET_WITHOUT_RULES": ",".join(rules)} if rules else {"CAUSET_LOG": "debug"}
    return subprocess.run(command, cwd=folder, env=os.environ | settings, capture_output=True, text=True, check=False)


def suspects(run: Run) -> list[str]:
    """Who is blamed, in which order, and how surely."""
    if not run.stdout.startswith("{"):
        return re.findall(r"^(?:.* \(confidence \w+\)|\d\. [^:]*)", run.stdout, re.MULTILINE)
    causes = json.loads(run.stdout).get("root_causes", [])
    return [f"{cause['service']} {cause.get('instance')} {cause['confidence']}" for cause in causes]


@dataclass
class Effect:
    gain: int
    changes_suspects: bool


def ablate(causet: str, case: Case) -> tuple[int, dict[str, Effect]]:
    """The grade with all rules, and the effect of each that applies."""
    command = [causet, *case.arguments]
    run = without([], command, case.folder)
    effects = {}
    for rule in set(re.findall(r"rule ([a-z-]+), for ", run.stderr)):
        other = without([rule], command, case.folder)
        effects[rule] = Effect(case.grade(run) - case.grade(other), suspects(run) != suspects(other))
    return case.grade(run), effects


def failing_tests(executable: str, rules: list[str], filters: list[str]) -> list[str]:
    if not rules or not filters:
        return []
    return re.findall(
        r"^test (\S+) \.\.\. FAILED",
        without(rules, [executable, "--include-ignored", *filters], REPOSITORY).stdout,
        re.MULTILINE,
    )


def baseline_score(causet: str, folder: Path, group: str) -> int | str:
    if group == "faults, with one":
        faults = [run for run in recordings(folder) if run["services"]]
        return sum(blamed(causet, folder / run["reference"], folder / run["file"]) in run["services"] for run in faults)
    if group == "incidents":
        labels, incidents = (json.loads((folder / name).read_text()) for name in ("labels.json", "cases.json"))
        windows = {name: range(*map(int, case["window_ns"])) for name, case in incidents.items()}
        named = {name: blamed_in_window(causet, folder / incidents[name]["file"], windows[name]) for name in incidents}
        return sum(service == labels[name]["service"] for name, service in named.items())
    return ""


def print_scores(causet: str, grades: dict[Case, int]) -> None:
    groups = defaultdict(list)
    for case, grade in grades.items():
        groups[case.folder, case.group].append(grade)

    print("| folder | cases | number | right | right by the baseline |\n|---|---|---|---|---|")
    for (folder, group), results in groups.items():
        simple = baseline_score(causet, folder, group)
        print(f"| {folder.name} | {group} | {len(results)} | {results.count(1)} | {simple} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("causet", type=os.path.abspath)
    parser.add_argument("folders", metavar="FOLDER", type=Path, nargs="+")
    parser.add_argument("--tests", metavar="EXECUTABLE", type=os.path.abspath)
    args = parser.parse_args()

    all_cases = [case for folder in args.folders for case in cases(folder)]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = dict(zip(all_cases, pool.map(partial(ablate, args.causet), all_cases), strict=True))
    print_scores(args.causet, {case: grade for case, (grade, _) in results.items()})

    rules = re.findall(r' = "([a-z-]+)":', (REPOSITORY / "crates/analyses/src/root_cause/rules.rs").read_text())
    effects = {rule: [each[rule] for _, each in results.values() if rule in each] for rule in rules}
    gains = {rule: [effect.gain for effect in effects[rule]] for rule in rules}
    unproven = [rule for rule in rules if args.tests and sum(gains[rule]) <= 0]
    affected_tests = failing_tests(args.tests, unproven, PROPERTIES)

    print("\n| rule | applies in | changes suspects | makes right | makes wrong | properties that need it |")
    print("|---" * 6 + "|")
    for rule in rules:
        better, worse = sum(gain > 0 for gain in gains[rule]), sum(gain < 0 for gain in gains[rule])
        needed = len(failing_tests(args.tests, [rule], affected_tests)) if rule in unproven else ""
        changed = sum(effect.changes_suspects for effect in effects[rule])
        print(f"| `{rule}` | {len(gains[rule])} | {changed} | {better} | {worse} | {needed} |", flush=True)


if __name__ == "__main__":
    main()
