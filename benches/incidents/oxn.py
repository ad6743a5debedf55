"""Converts the runs of the OpenTelemetry demo in a checkout of https://github.com/LHMoritz/oxn-fork.

In each run, the network of one service is delayed for some minutes. OUT/incidents gets the runs that have traces
with and without the delay, for `causet eval rca`. OUT/normal gets the traces without it, for `score_normal.py`.
"""

import argparse
import json
from collections import defaultdict
from pathlib import Path
from typing import Any

from recording import CLIENT, INTERNAL, SERVER, Incident, Span, otlp_line, write_index

RUNS = "analysis/internal/oxn"
KINDS = {"server": SERVER, "client": CLIENT, "producer": 4, "consumer": 5}
# The gRPC codes that are errors of a server.
GRPC_ERRORS = {2, 4, 12, 13, 14, 15}
TREATMENTS, UNTREATED = ("delay_treatment", "loss_treatment"), "NoTreatment"
FEWEST_FAULTY, FEWEST_NORMAL = 30, 60

Row = dict[str, Any]


def span(row: Row) -> Span:
    code = int(row["req_status_code"]) if str(row["req_status_code"]).isdigit() else 0
    return Span(
        trace=row["trace_id"],
        id=row["span_id"],
        parent=row["ref_type_span_ID"] if row["ref_type"] == "CHILD_OF" else "",
        service=row["service_name"],
        instance="",
        name=row["operation"],
        kind=KINDS.get(row["span_kind"], INTERNAL),
        start=row["start_time"] * 1000,
        end=row["end_time"] * 1000,
        error="" if code >= 500 or code in GRPC_ERRORS else None,
    )


def read_traces(files: list[Path]) -> list[list[Row]]:
    """Each file has the latest traces of one service, so that many are in several files."""
    traces: dict[str, dict[str, Row]] = defaultdict(dict)
    for file in files:
        rows = json.loads(file.read_text())
        for row in rows if isinstance(rows, list) else []:
            traces[row["trace_id"]][row["span_id"]] = row
    return [list(trace.values()) for trace in traces.values()]


def delayed_service(config: Path) -> str | None:
    treatments = json.loads(config.read_text())["spec"] if config.is_file() else {}
    for treatment in treatments.get("experiment", treatments).get("treatments", []):
        if delay := treatment.get("delay_treatment"):
            return str(delay["params"]["label"]).removeprefix("astronomy-shop-")
    return None


def convert(run: Path, files: list[Path], out: Path) -> Incident | None:
    faulty: list[list[Row]] = []
    normal: list[list[Row]] = []
    for trace in read_traces(files):
        is_treated = any(row.get(key, UNTREATED) != UNTREATED for row in trace for key in TREATMENTS)
        (faulty if is_treated else normal).append(trace)
    if len(normal) < FEWEST_NORMAL:
        return None
    lines = otlp_line(span(row) for trace in normal for row in trace)
    (out / "normal" / f"oxn-{run.name}.jsonl").write_text(lines)
    service = delayed_service(run.with_name(f"{run.name}_config.json"))
    # If files are missing from the checkout, no trace may visit the service.
    if not service or sum(any(row["service_name"] == service for row in trace) for trace in faulty) < FEWEST_FAULTY:
        return None
    file = out / "incidents" / f"{run.name}.jsonl"
    file.write_text(lines + otlp_line(span(row) for trace in faulty for row in trace))
    starts = [min(row["start_time"] for row in trace) * 1000 for trace in faulty]
    return Incident(file, "otel-demo", (min(starts), max(starts) + 1), service, "network_delay")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("out", type=Path)
    args = parser.parse_args()
    runs = defaultdict(list)
    for file in sorted((args.checkout / RUNS).glob("trainData*/*_traces.json")):
        runs[file.with_name(file.name.rpartition("_0_")[0])].append(file)
    if not runs:
        parser.error(f"{args.checkout} has no runs in {RUNS}")
    for folder in ("normal", "incidents"):
        (args.out / folder).mkdir(parents=True, exist_ok=True)
    incidents = [incident for run, files in runs.items() if (incident := convert(run, files, args.out))]
    write_index(args.out / "incidents", incidents)


if __name__ == "__main__":
    main()
