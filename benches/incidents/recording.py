"""Writes what the converters share: spans as OTLP/JSON, and the two index files of `causet eval rca`."""

import json
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

INTERNAL, SERVER, CLIENT = 1, 2, 3
SECOND = 10**9


@dataclass(slots=True)
class Span:
    """A span with ids in hexadecimal and times in nanoseconds since 1970. An empty text is not written."""

    trace: str
    id: str
    parent: str
    service: str
    instance: str
    name: str
    kind: int
    start: int
    end: int
    host: str = ""
    peer: str = ""
    error: str | None = None


@dataclass
class Incident:
    """Traces that start in `window_ns` are faulty, all others in `file` are normal."""

    file: Path
    system: str
    window_ns: tuple[int, int]
    service: str
    fault: str
    visible: bool = True


def attributes(values: dict[str, str]) -> list[dict[str, Any]]:
    return [{"key": key, "value": {"stringValue": value}} for key, value in values.items() if value]


def otlp_line(spans: Iterable[Span]) -> str:
    """One export request, with its line break."""
    resources = defaultdict(list)
    for span in spans:
        fields: dict[str, Any] = {
            "traceId": span.trace.zfill(32),
            "spanId": span.id.zfill(16),
            "name": span.name,
            "kind": span.kind,
            "startTimeUnixNano": str(span.start),
            "endTimeUnixNano": str(span.end),
        }
        if span.parent:
            fields["parentSpanId"] = span.parent.zfill(16)
        if span.peer:
            fields["attributes"] = attributes({"server.address": span.peer})
        if span.error is not None:
            fields["status"] = {"code": 2, "message": span.error}
        resources[span.service, span.instance, span.host].append(fields)
    request = [
        {
            "resource": {
                "attributes": attributes({"service.name": service, "service.instance.id": instance, "host.name": host})
            },
            "scopeSpans": [{"spans": group}],
        }
        for (service, instance, host), group in resources.items()
    ]
    return json.dumps({"resourceSpans": request}, separators=(",", ":")) + "\n"


def write_index(folder: Path, incidents: list[Incident]) -> None:
    cases = {i.file.stem: {"file": i.file.name, "system": i.system, "window_ns": i.window_ns} for i in incidents}
    labels = {i.file.stem: {"service": i.service, "fault": i.fault, "core": i.visible} for i in incidents}
    (folder / "cases.json").write_text(json.dumps(cases, indent=1))
    (folder / "labels.json").write_text(json.dumps(labels, indent=1))
    print(f"{folder}: {len(incidents)} incidents")
