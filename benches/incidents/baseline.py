"""The baseline for root causes: the service whose own errors, or else whose own time, have risen most per trace."""

import json
import subprocess
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path
from typing import Any

# Errors decide if they have risen by this many per trace.
MIN_RISE_OF_ERRORS = 0.02
ERROR = 2


@dataclass
class PerTrace:
    """By service."""

    errors: defaultdict[str, float]
    own_ns: defaultdict[str, float]


def spans_in(causet: str, path: Path) -> list[dict[str, Any]]:
    text = subprocess.run([causet, "convert", path, "--to", "otlp-json"], capture_output=True, check=True).stdout
    spans = []
    for group in (group for line in text.splitlines() for group in json.loads(line).get("resourceSpans", [])):
        names = [
            pair["value"]["stringValue"] for pair in group["resource"]["attributes"] if pair["key"] == "service.name"
        ]
        spans += [span | {"service": "".join(names)} for scope in group["scopeSpans"] for span in scope["spans"]]
    return spans


def duration(span: dict[str, Any]) -> int:
    return max(0, int(span.get("endTimeUnixNano", 0)) - int(span["startTimeUnixNano"]))


def measure(spans: list[dict[str, Any]]) -> PerTrace:
    failed = [span for span in spans if span.get("status", {}).get("code") == ERROR]
    explained = {span.get("parentSpanId") for span in failed}
    in_children: Counter[str] = Counter()
    for span in spans:
        in_children[span.get("parentSpanId", "")] += duration(span)

    traces = len({span["traceId"] for span in spans})
    result = PerTrace(defaultdict(float), defaultdict(float))
    for span in spans:
        result.own_ns[span["service"]] += max(0, duration(span) - in_children[span["spanId"]]) / traces
    for span in failed:
        result.errors[span["service"]] += (span["spanId"] not in explained) / traces
    return result


def blamed(causet: str, reference: Path, recording: Path) -> str:
    return most_risen(measure(spans_in(causet, reference)), measure(spans_in(causet, recording)))


def blamed_in_window(causet: str, recording: Path, window_ns: range) -> str:
    """The reference is the traces that start outside of the window."""
    spans = sorted(spans_in(causet, recording), key=lambda span: -int(span["startTimeUnixNano"]))
    is_inside = {span["traceId"]: int(span["startTimeUnixNano"]) in window_ns for span in spans}
    before, now = (measure([span for span in spans if is_inside[span["traceId"]] == side]) for side in (False, True))
    return most_risen(before, now)


def most_risen(before: PerTrace, now: PerTrace) -> str:
    rise, failing = max((now.errors[service] - before.errors[service], service) for service in now.own_ns)
    if rise >= MIN_RISE_OF_ERRORS:
        return failing
    return max(now.own_ns, key=lambda service: now.own_ns[service] - before.own_ns[service])
