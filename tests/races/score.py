"""Scores `causet races` on folders of recordings with a truth.json, and prints each miss and false alarm.

A folder fails if under 75 % of its races are found, if a race is `observed` in correct code, or if one is `possible`
in more than a quarter of the correct recordings.
"""

import argparse
import json
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any


@dataclass
class Score:
    races: int = 0
    found: int = 0
    observed: int = 0
    correct: int = 0
    falsely_observed: int = 0
    falsely_possible: int = 0

    def add(self, case: dict[str, Any], reported: list[dict[str, Any]]) -> None:
        for table in (race["table"] for race in case["races"] if race["struck"]):
            certainties = {race["certainty"] for race in reported if is_about(race, table)}
            self.races += 1
            self.found += bool(certainties)
            self.observed += "observed" in certainties
            if not certainties:
                print(f"  {case['file']}: missed {table}")

        if not case["races"]:
            alarms = [race for race in reported if not any(is_about(race, table) for table in case["harmless"])]
            self.correct += 1
            self.falsely_observed += any(race["certainty"] == "observed" for race in alarms)
            self.falsely_possible += any(race["certainty"] == "possible" for race in alarms)
            for race in alarms:
                print(f"  {case['file']}: correct, but a race on {race['object']} is {race['certainty']}")

    def passes(self) -> bool:
        finds_enough = self.races > 0 and self.found >= 0.75 * self.races
        return finds_enough and not self.falsely_observed and self.falsely_possible <= 0.25 * self.correct

    def __str__(self) -> str:
        return (
            f"found {self.found} of {self.races} ({self.observed} observed); "
            f"of {self.correct} correct, {self.falsely_observed} observed and {self.falsely_possible} possible"
        )


def is_about(race: dict[str, Any], table: str) -> bool:
    return table.lower() in race["object"].lower()


def races_in(causet: str, file: Path) -> list[dict[str, Any]]:
    command = [causet, "races", str(file), "--no-config", "--report", "json"]
    run = subprocess.run(command, capture_output=True, text=True, timeout=120)
    if run.returncode not in (0, 1, 3, 4):
        sys.exit(f"{file}: exit code {run.returncode}: {run.stderr}")
    return list(json.loads(run.stdout).get("races", []))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("causet")
    parser.add_argument("folders", type=Path, nargs="+")
    arguments = parser.parse_args()

    has_failed = False
    for folder in arguments.folders:
        score = Score()
        for case in json.loads((folder / "truth.json").read_text()):
            score.add(case, races_in(arguments.causet, folder / case["file"]))
        print(f"{folder.name} {'passes' if score.passes() else 'FAILS'}: {score}")
        has_failed |= not score.passes()
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
