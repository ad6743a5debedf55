"""Converts the delays in Train Ticket in a checkout of https://github.com/lonyle/ShapleyIQ for `causet eval rca`.

Its authors kept only traces that visit the delayed service, and call those abnormal that take at least the delay there.
The two groups overlap in time, so the abnormal traces are moved behind the normal ones.
"""

import argparse
import json
import pickle
from pathlib import Path
from typing import Any

from recording import Incident, write_index

RUNS = "rca4tracing/rca/experiment/input_data/experiment_jaeger"
# Jaeger counts microseconds. A run takes less than 90 s.
SHIFT = 90 * 10**6

JaegerSpan = dict[str, Any]


class Inert:
    """Stands in for every class and function that a pickle names."""

    def __init__(self, *_: object) -> None:
        self.state: Any = None

    def __setstate__(self, state: object) -> None:
        self.state = state


class DataUnpickler(pickle.Unpickler):
    """Imports nothing, and so runs no code of the checkout."""

    def find_class(self, module: str, name: str) -> type[Inert]:
        return Inert


def jaeger_trace(spans: list[JaegerSpan], shift: int) -> dict[str, Any]:
    """A trace as Jaeger's query API returns it. The authors moved each process into its spans."""
    processes = {
        span["processID"]: {
            "serviceName": span["serviceName"],
            "tags": [{"key": "ip", "type": "string", "value": span["serverIp"]}],
        }
        for span in spans
    }
    kept = ("traceID", "spanID", "operationName", "references", "duration", "tags", "processID")
    moved = [
        {key: span[key] for key in kept}
        | {
            "startTime": span["startTime"] + shift,
            "logs": [log | {"timestamp": log["timestamp"] + shift} for log in span["logs"]],
        }
        for span in spans
    ]
    return {"traceID": spans[0]["traceID"], "spans": moved, "processes": processes}


def convert(path: Path, out: Path) -> Incident | None:
    with path.open("rb") as stream:
        run = DataUnpickler(stream).load()
    if run is None:
        return None
    [(service, delay)] = run.state["anomaly_conditions"].items()
    abnormal = run.state["abnormal_trace_dict"]
    # A trace with both a fast and a slow call of the service is in both groups.
    normal = [jaeger_trace(spans, 0) for key, spans in run.state["normal_trace_dict"].items() if key not in abnormal]
    faulty = [jaeger_trace(spans, SHIFT) for spans in abnormal.values()]
    file = out / f"{service}-{delay}ms.json"
    file.write_text(json.dumps({"data": normal + faulty}))
    starts = [span["startTime"] * 1000 for trace in faulty for span in trace["spans"]]
    return Incident(file, "tt", (min(starts), max(starts) + 1), service, f"delay of {delay} ms")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("out", type=Path)
    args = parser.parse_args()
    # A whole run is named like `{'ts-basic-service': 200}_90`; the other folders hold single traces.
    paths = sorted((args.checkout / RUNS).glob("{*}_90/rca_data.pickle"))
    if not paths:
        parser.error(f"{args.checkout} has no runs in {RUNS}")
    args.out.mkdir(parents=True, exist_ok=True)
    write_index(args.out, [incident for path in paths if (incident := convert(path, args.out))])


if __name__ == "__main__":
    main()
