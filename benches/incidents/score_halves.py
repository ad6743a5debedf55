"""Counts the incidents of `nezha.py` whose normal traces get a cause, with a random half of them as the reference."""

import argparse
import json
import random
import tempfile
from pathlib import Path
from typing import Any

from score_hdfs import alarms


def normal_traces(groups: list[dict[str, Any]], incident_ns: range) -> list[str]:
    starts: dict[str, list[int]] = {}
    for span in (span for group in groups for span in group["scopeSpans"][0]["spans"]):
        starts.setdefault(span["traceId"], []).append(int(span["startTimeUnixNano"]))
    return [trace for trace, times in starts.items() if min(times) not in incident_ns]


def write(path: Path, groups: list[dict[str, Any]], traces: set[str]) -> None:
    kept = [
        group | {"scopeSpans": [{"spans": [s for s in group["scopeSpans"][0]["spans"] if s["traceId"] in traces]}]}
        for group in groups
    ]
    path.write_text(json.dumps({"resourceSpans": kept}))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("causet", type=Path, help="the path of the binary")
    parser.add_argument("folder", type=Path)
    parser.add_argument("--seed", type=int, default=1)
    args = parser.parse_args()

    cases, count = json.loads((args.folder / "cases.json").read_text()), 0
    with tempfile.TemporaryDirectory() as folder:
        reference, run = Path(folder, "reference.json"), Path(folder, "run.json")
        for name, case in cases.items():
            groups = json.loads((args.folder / case["file"]).read_text())["resourceSpans"]
            traces, coin = normal_traces(groups, range(*map(int, case["window_ns"]))), random.Random(args.seed)
            half = {trace for trace in traces if coin.randrange(2)}
            write(run, groups, half)
            write(reference, groups, set(traces) - half)
            count += alarms(args.causet.resolve(), run, reference, name)
    print(f"false alarms: {count} of {len(cases)}")


if __name__ == "__main__":
    main()
