"""Stands in for two instrumented services: `gateway` calls `orders`, which is slow from second 30 to second 60."""

import json
import os
import random
import secrets
import time
import urllib.request
from typing import Any

ENDPOINT = os.environ.get("OTEL_EXPORTER_OTLP_ENDPOINT", "http://127.0.0.1:4318") + "/v1/traces"
SERVER, CLIENT = 2, 3
MILLISECOND = 1_000_000

Json = dict[str, Any]


def span(trace: str, parent: str, name: str, kind: int, start: int, end: int) -> Json:
    return {
        "traceId": trace,
        "spanId": secrets.token_hex(8),
        "parentSpanId": parent,
        "name": name,
        "kind": kind,
        "startTimeUnixNano": str(start),
        "endTimeUnixNano": str(end),
    }


def of_service(name: str, spans: list[Json]) -> Json:
    resource = {"attributes": [{"key": "service.name", "value": {"stringValue": name}}]}
    return {"resource": resource, "scopeSpans": [{"spans": spans}]}


def send_request(milliseconds: float) -> None:
    trace, end = secrets.token_hex(16), time.time_ns()
    start = end - int((milliseconds + 4) * MILLISECOND)
    root = span(trace, "", "GET /checkout", SERVER, start, end)
    call = span(trace, root["spanId"], "GET", CLIENT, start + MILLISECOND, end - MILLISECOND)
    work = span(trace, call["spanId"], "GET /orders", SERVER, start + 2 * MILLISECOND, end - 2 * MILLISECOND)

    body = json.dumps({"resourceSpans": [of_service("gateway", [root, call]), of_service("orders", [work])]})
    request = urllib.request.Request(ENDPOINT, body.encode(), {"Content-Type": "application/json"})
    urllib.request.urlopen(request).close()


began = time.monotonic()
while (second := time.monotonic() - began) < 110:
    send_request(random.uniform(8, 12) * (10 if 30 <= second < 60 else 1))
    time.sleep(0.1)
