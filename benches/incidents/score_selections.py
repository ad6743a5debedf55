#!/usr/bin/env python3
"""Scores the cause of the slow or failed traces in a folder of recordings with a truth.json.

usage: score_selections.py CAUSET FOLDER

It selects the traces with an error if they are at least 5, and their share is twice that in the reference.
Otherwise it selects the slowest tenth. The analysis gets no reference.
A cause is the first suspect of medium or high confidence.
"""

import json
import subprocess
import sys
from collections import Counter
from pathlib import Path
from typing import Any

CAUSET, FOLDER = Path(sys.argv[1]).resolve(), Path(sys.argv[2])


def report(*words: str) -> Any:
    command = [str(CAUSET), *words, "--no-config", "--json"]
    return json.loads(subprocess.run(command, cwd=FOLDER, capture_output=True, check=True).stdout)


def selection(case: dict[str, Any]) -> str:
    now, normal = (report("query", case[side], "--traces", "--limit", "0")["traces"] for side in ("file", "reference"))
    failed, usual = (sum(trace["errors"] > 0 for trace in traces) for traces in (now, normal))
    if failed >= 5 and failed / len(now) >= 2 * usual / len(normal):
        return "failed"
    return f"trace.duration >= {now[len(now) // 10]['duration_ns']}ns"


def grade(case: dict[str, Any], *options: str) -> str:
    causes = report("analyze", case["file"], *options)["root_causes"]
    first = next((cause["service"] for cause in causes if cause["confidence"] != "low"), None)
    return "none" if first is None else "right" if first in case["services"] else "wrong"


if __name__ == "__main__":
    counts: Counter[str] = Counter()
    for case in json.loads((FOLDER / "truth.json").read_text()):
        if "reference" in case and case["services"]:
            where = selection(case)
            result = f"all traces: {grade(case)}, selected: {grade(case, '--where', where)}"
            counts[result] += 1
            print(f"  {case['file']} ({where}): {result}")
    for result, count in counts.most_common():
        print(count, result)
