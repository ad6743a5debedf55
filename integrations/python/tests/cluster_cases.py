"""Inputs for runs on a cluster, and the comparison of their reports with those of one machine."""

import json
import random
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest

import causet

TESTDATA = Path(__file__).resolve().parents[3] / "testdata"
Json = dict[str, Any]


def operations(count: int, keys: int, stale: int = 0, initial: int | None = None) -> list[Json]:
    """Concurrent gets and puts, some failed or unknown. The keys `k0` to `k{stale - 1}` end with a stale read."""
    chance = random.Random(count)
    values: dict[str, int | None] = {}
    rows: list[Json] = []
    for number in range(count):
        key, now = f"k{chance.randrange(keys)}", 1000 + 10 * number
        row: Json = {"process": f"c{number % 8}", "f": "get", "key": key, "call": now - chance.randrange(30)}
        row |= {"return": now + chance.randrange(30), "status": "ok"}
        if chance.random() < 0.5:
            row["output"] = values.get(key, initial)
        else:
            row |= {"f": "put", "input": number + 1, "status": chance.choices(["ok", "fail", "info"], [96, 3, 1])[0]}
            if row["status"] == "info":
                row["process"] = f"lost{number}"
                del row["return"]
            if row["status"] != "fail":
                values[key] = number + 1
        rows.append(row)
    for number in range(stale):
        steps = [{"f": "put", "input": -1}, {"f": "put", "input": -2}, {"f": "get", "output": -1}]
        for at, step in enumerate(steps):
            now = 2000 + 10 * (count + 3 * number + at)
            rows.append({"process": "c0", "key": f"k{number}", **step, "call": now, "return": now + 5, "status": "ok"})
    return rows


def write(path: Path, rows: Sequence[Json]) -> Path:
    path.write_text("".join(json.dumps(row) + "\n" for row in rows))
    return path


def report(command: Sequence[object], **options: Any) -> Json:
    """The JSON report, with the exit code and the standard error."""
    words = [*map(str, command), "--report=json"]
    done = subprocess.run(words, capture_output=True, text=True, timeout=1200, check=False, **options)
    assert done.stdout, done.stderr
    return {**json.loads(done.stdout), "code": done.returncode, "stderr": done.stderr}


def embedded(*arguments: object, **options: Any) -> Json:
    return report([causet.executable(), *arguments], **options)


def assert_same_check(split: Json, whole: Json) -> None:
    for result in split["results"] + whole["results"]:
        result["elapsed_ms"] = 0
    for field in ["errors", "verdict", "code", "results", "inputs"]:
        assert split[field] == whole[field], field


def assert_same_analysis(split: Json, whole: Json) -> None:
    for field in ["errors", "verdict", "code", "summary", "findings", "root_causes", "inputs"]:
        assert split[field] == whole[field], field
    for table, names in [("operations", ["service", "operation"]), ("dependencies", ["caller", "callee"])]:
        ours, theirs = ({tuple(row[name] for name in names): row for row in of[table]} for of in (split, whole))
        assert ours.keys() == theirs.keys()
        for key, row in theirs.items():
            close = {name: pytest.approx(row[name], rel=0.01) for name in ["p50_ns", "p90_ns", "p99_ns"] if name in row}
            close |= {"rate": pytest.approx(row["rate"])} if row.get("rate") else {}
            assert ours[key] == row | close
