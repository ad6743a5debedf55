"""The baselines and the report that `provoke -- pytest` of releases 0.1.5 and 0.1.6 wrote."""

import json
import shutil
from pathlib import Path

from provoking import Provoked

RELEASED = Path(__file__).parents[3] / "testdata/released"
STORED = RELEASED / "7dbe6df/stored"


def fields(value: object, path: str = "") -> set[str]:
    if isinstance(value, dict):
        return {path}.union(*(fields(inner, f"{path}.{key}") for key, inner in value.items()))
    if isinstance(value, list):
        return {path}.union(*(fields(inner, path) for inner in value))
    return {path}


def test_accepted_races_stay_accepted_and_fields_are_still_written(tmp_path: Path) -> None:
    project = Path(shutil.copytree(STORED, tmp_path / "stored")) / "in-tests"
    accepted = Provoked(project, "--fail-on", "medium", "--", "pytest")
    assert accepted.code == 0, accepted.output
    assert "2 accepted" in accepted.text
    assert "earlier release" not in accepted.text

    (project / "causet-baseline.json").unlink()
    failed = Provoked(project, "--", "pytest")
    assert failed.code == 1, failed.output
    assert [(pair["outcome"], pair["severity"]) for pair in failed.pairs] == [
        ("wrong-data", "high"),
        ("error", "medium"),
    ]
    assert fields(json.loads(failed.json)) >= fields(json.loads((STORED / "reports/provoke-tests.json").read_text()))


def test_the_race_that_0_1_6_accepted_stays_accepted(tmp_path: Path) -> None:
    project = Path(shutil.copytree(RELEASED / "4d01376/stored/in-tests", tmp_path / "in-tests"))
    accepted = Provoked(project, "--", "pytest")
    assert accepted.code == 0, accepted.output
    assert "1 accepted" in accepted.text
