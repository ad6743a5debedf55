"""Compares the CPU time for each spelling of one input with that for the plainest; a missed goal exits with 1."""

import json
import math
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, Literal

from harness import Bench, Command, bench, measure, parser
from histories import History, Operation
from traces import Traces

LIMIT = 60
RUNS = 5
START = datetime(2026, 1, 31, tzinfo=UTC)

Spelling = Literal["own names", "other names", "dates", "seconds", "array", "CSV", "events", "EDN"]


@dataclass(frozen=True)
class Spelled(History):
    """A history of keys without timeouts, as other recorders write it."""

    spelling: Spelling = "own names"

    def lines(self, seed: int) -> Iterator[str]:
        rows: list[Operation] = [json.loads(line) for line in super().lines(seed)]
        match self.spelling:
            case "own names":
                return map(compact, rows)
            case "other names":
                return map(compact, map(renamed, rows))
            case "dates":
                return (compact(row | {"call": date(row["call"]), "return": date(row["return"])}) for row in rows)
            case "seconds":
                return (compact(row | {"call": seconds(row["call"]), "return": seconds(row["return"])}) for row in rows)
            case "array":
                return iter(["[", ",\n".join(map(compact, rows)), "]"])
            case "CSV":
                columns = ["process", "f", "key", "input", "output", "call", "return", "status"]
                cells = (["" if row.get(name) is None else str(row[name]) for name in columns] for row in rows)
                return map(",".join, [columns, *cells])
            case "events":
                return map(compact, events(rows))
            case "EDN":
                return map(in_edn, enumerate(events(rows)))


def compact(record: dict[str, Any]) -> str:
    return json.dumps(record, separators=(",", ":"))


def renamed(row: Operation) -> dict[str, Any]:
    value = row.get("input", row["output"])
    return {"client": row["process"], "op": row["f"], "key": row["key"], "value": value} | {
        "start": row["call"],
        "end": row["return"],
    }


def date(tick: int) -> str:
    return f"{START + timedelta(microseconds=tick):%Y-%m-%dT%H:%M:%S.%fZ}"


def seconds(tick: int) -> float:
    return round(START.timestamp() + tick * 1e-5, 6)


def events(rows: list[Operation]) -> list[dict[str, Any]]:
    def event(row: Operation, kind: str, time: int, value: int | None) -> dict[str, Any]:
        return {"process": row["process"], "type": kind, "f": row["f"], "key": row["key"], "value": value, "time": time}

    calls = [event(row, "invoke", row["call"], row.get("input")) for row in rows]
    returns = [event(row, "ok", row["return"], row.get("input", row["output"])) for row in rows]
    return sorted(calls + returns, key=lambda one: one["time"])


def in_edn(numbered: tuple[int, dict[str, Any]]) -> str:
    index, event = numbered
    value = "nil" if event["value"] is None else event["value"]
    fields = f":index {index}, :time {event['time']}, :type :{event['type']}, :process {event['process'][1:]}"
    return f'{{{fields}, :f :{event["f"]}, :value ["{event["key"]}" {value}]}}'


@dataclass(frozen=True)
class Row:
    name: str
    command: Command
    # The most that it may take, as a multiple of the first row of its group.
    goal: float = 1


def history_rows(setting: Bench, operations: int) -> list[Row]:
    def check(spelling: Spelling, *more: str) -> Command:
        path = setting.file(Spelled("kv", operations, 20, 200, spelling=spelling))
        return setting.causet("check", path, "--model", "kv", *more)

    others: list[Spelling] = ["other names", "dates", "array", "CSV", "events"]
    return [
        Row("check, own names", check("own names")),
        *(Row(f"check, {spelling}", check(spelling), 2) for spelling in others),
        Row("check, seconds with a fraction", check("seconds"), math.inf),
        Row("check, Jepsen's EDN", check("EDN"), 3),
        Row("check, with an HTML report", check("own names", "--report", "html=report.html"), 4),
    ]


def trace_rows(setting: Bench, spans: int) -> list[Row]:
    otlp = setting.file(Traces(spans, names=40, faulty=True))
    exports: dict[str, Path] = {name: setting.converted(otlp, f"{name.lower()}-json") for name in ("Jaeger", "Zipkin")}
    return [
        Row("analyze, OTLP JSON", setting.causet("analyze", otlp)),
        *(Row(f"analyze, {name}'s JSON", setting.causet("analyze", path), 2) for name, path in exports.items()),
        Row("analyze, Perfetto's JSON", setting.causet("analyze", setting.converted(otlp, "perfetto")), math.inf),
    ]


def compare(setting: Bench, rows: list[Row]) -> bool:
    """Prints the rows, and returns whether all reach their goals. They take turns, so other load slows all alike."""
    rounds = [[measure(row.command, LIMIT, setting.scratch) for row in rows] for _ in range(RUNS)]
    for run in rounds[0]:
        if run.code != 0:
            sys.exit(f"{run.command}: exit code {run.code}\n{run.errors}")

    best = [min(run.cpu for run in runs) for runs in zip(*rounds, strict=True)]
    for row, cpu in zip(rows, best, strict=True):
        remark = f"  ABOVE {row.goal}x" if cpu > row.goal * best[0] else ""
        print(f"{row.name:<28} {cpu * 1000:7,.0f} ms {cpu / best[0]:5.1f}x{remark}", flush=True)
    return all(cpu <= row.goal * best[0] for row, cpu in zip(rows, best, strict=True))


def main() -> None:
    arguments = parser(__doc__)
    arguments.add_argument("--size", type=int, default=200_000, help="operations and spans")
    options = arguments.parse_args()
    groups = {"check": history_rows, "analyze": trace_rows}
    with bench(options) as setting:
        reached = [
            compare(setting, rows(setting, options.size)) for name, rows in groups.items() if options.only in name
        ]
    sys.exit(0 if all(reached) else 1)


if __name__ == "__main__":
    main()
