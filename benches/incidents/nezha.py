"""Converts the fault injections in a checkout of https://github.com/IntelligentDDS/Nezha for `causet eval rca`.

OUT/tuned gets the incidents that Causet's constants were chosen on, OUT/others the rest.
"""

import argparse
import csv
import json
import random
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path

from recording import CLIENT, INTERNAL, SECOND, SERVER, Incident, Span, otlp_line, write_index

# Online Boutique and Train Ticket.
SYSTEMS = {"2022-08-22": "ob", "2022-08-23": "ob", "2023-01-29": "tt", "2023-01-30": "tt"}
# Positions in the list of faults of each day.
TUNED = {
    "2022-08-22": {1, 2, 4, 6, 11, 13, 16, 17, 18, 19, 23},
    "2022-08-23": {0, 3, 5, 8, 10, 15, 18, 20, 24, 25, 26, 28, 31},
    "2023-01-29": {0, 1, 4, 6, 7, 9, 11, 14, 15, 16, 18, 19, 21, 24, 26},
    "2023-01-30": {3, 5, 7, 9, 10, 12, 14, 15},
}
# The copy that the documented figures were measured on lacked the files of these minutes.
OMITTED = {
    "2022-08-22": (
        "03_51 04_10 04_18 04_19 04_27 04_37 04_38 04_44 04_52 04_53 04_54 05_01 05_02 05_03 05_09 05_11 05_18 "
        "05_35 05_36 05_37 05_45 05_54 06_01 06_02 06_03 06_52 07_01 07_17 07_44 07_46 "
    ),
    "2022-08-23": (
        "12_01 12_35 12_36 12_46 12_54 13_03 13_04 13_12 13_19 13_20 13_27 13_47 13_54 13_55 13_56 14_03 14_04 "
        "14_05 14_13 14_21 14_22 14_55 15_04 15_21 15_29 15_39 15_47 15_48 15_56 16_05 16_13 16_14 16_22 16_23 "
        "16_24 16_40 16_41 "
    ),
}
WINDOW = 180 * SECOND
FEWEST_FAULTY, MOST_FAULTY = 30, 450
# Train Ticket has few requests: 150 normal ones already come from several pauses between injections.
NORMAL = {"ob": 450, "tt": 150}
# No trace that starts this close to an injection counts as normal.
BEFORE, AFTER = 5 * SECOND, 240 * SECOND


@dataclass
class Fault:
    time: int
    service: str
    kind: str


@dataclass
class Trace:
    start: int
    rows: list[str] = field(default_factory=list)


def service_of(pod: str) -> str:
    return pod.rsplit("-", 2)[0]


def read_faults(checkout: Path, day: str) -> list[Fault]:
    hours = json.loads((checkout / "rca_data" / day / f"{day}-fault_list.json").read_text())
    # `inject_timestamp` is eight hours off on one day; `inject_time` agrees with the spans.
    return [
        Fault(
            int(datetime.fromisoformat(fault["inject_time"] + "+00:00").timestamp()) * SECOND,
            service_of(fault["inject_pod"]),
            fault["inject_type"],
        )
        for hour in hours.values()
        for fault in hour
    ]


def read_traces(checkout: Path, day: str) -> list[Trace]:
    """The traces of a day. Their rows stay text, as most are in no sample."""
    traces: dict[str, Trace] = {}
    for path in sorted(checkout.glob(f"*_data/{day}/trace/*_trace.csv")):
        if path.name.removesuffix("_trace.csv") in OMITTED.get(day, "").split():
            continue
        for row in path.read_text().splitlines()[1:]:
            trace_id, start = row.partition(",")[0], int(row.rsplit(",", 3)[1])
            trace = traces.get(trace_id) or traces.setdefault(trace_id, Trace(start))
            trace.start = min(trace.start, start)
            trace.rows.append(row)
    return list(traces.values())


def spans(trace: Trace) -> Iterator[Span]:
    """No kind was recorded: a span that enters a service is a server, and its parent a client."""
    rows = {row[1]: row for row in csv.reader(trace.rows)}
    services = {span: service_of(row[3]) for span, row in rows.items()}
    entries = {span for span, row in rows.items() if services.get(row[2]) != services[span]}
    callers = {rows[span][2] for span in entries}
    for trace_id, span, parent, pod, name, start, end, _ in rows.values():
        kind = SERVER if span in entries else CLIENT if span in callers else INTERNAL
        parent = "" if parent == "root" else parent
        yield Span(trace_id, span, parent, services[span], pod, name, kind, int(start), int(end))


def convert_day(
    checkout: Path, day: str, out: Path, samplers: dict[str, random.Random], farther: bool
) -> Iterator[Incident]:
    system, faults, traces = SYSTEMS[day], read_faults(checkout, day), read_traces(checkout, day)
    calm = [trace for trace in traces if not any(-BEFORE <= trace.start - fault.time < AFTER for fault in faults)]
    for position, fault in enumerate(faults):
        faulty = [trace for trace in traces if 0 <= trace.start - fault.time < WINDOW]
        if len(faulty) < FEWEST_FAULTY:
            continue
        half = "tuned" if position in TUNED[day] else "others"
        faulty = samplers[half].sample(faulty, min(MOST_FAULTY, len(faulty)))
        skipped = NORMAL[system] if farther else 0
        normal = sorted(calm, key=lambda trace: abs(trace.start - fault.time))[skipped : skipped + NORMAL[system]]
        file = out / half / f"{system}-{day[5:]}-{fault.time // SECOND}.jsonl"
        file.write_text(otlp_line(span for trace in normal + faulty for span in spans(trace)))
        # On this day, early returns and exceptions change neither the calls nor their times by much.
        visible = not (day == "2023-01-29" and fault.kind in ("return", "exception"))
        yield Incident(file, system, (fault.time, fault.time + WINDOW), fault.service, fault.kind, visible)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("out", type=Path)
    parser.add_argument("--farther", action="store_true", help="skip the nearest normal traces, and take the next ones")
    args = parser.parse_args()
    if not (args.checkout / "rca_data").is_dir():
        parser.error(f"{args.checkout} has no folder rca_data")
    samplers = {half: random.Random(1) for half in ("tuned", "others")}
    for half in samplers:
        (args.out / half).mkdir(parents=True, exist_ok=True)
    days = (convert_day(args.checkout, day, args.out, samplers, args.farther) for day in SYSTEMS)
    incidents = [incident for day in days for incident in day]
    for half in samplers:
        write_index(args.out / half, [incident for incident in incidents if incident.file.parent.name == half])


if __name__ == "__main__":
    main()
