"""Writes spans as OTLP JSON, one `ExportTraceServiceRequest` per line.

The text is put together from cached pieces, because most attributes repeat and statements can be very frequent.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache, lru_cache
from json.encoder import encode_basestring as quote
from typing import NamedTuple

from . import system

KIND_SERVER = 2
KIND_CLIENT = 3
STATUS_ERROR = 2


class SpanContext(NamedTuple):
    trace_id: str
    span_id: str


class Span(NamedTuple):
    context: SpanContext
    name: str
    kind: int
    start_ns: int
    end_ns: int
    attributes: Mapping[str, object]
    parent_id: str | None = None
    link: SpanContext | None = None


@lru_cache(maxsize=1024)
def encode_attribute(key: str, value: object) -> str:
    encoded = f'"intValue":"{value:d}"' if isinstance(value, int) else f'"stringValue":{quote(str(value))}'
    return f'{{"key":"{key}","value":{{{encoded}}}}}'


def encode_attributes(attributes: Mapping[str, object]) -> str:
    pairs = ",".join([encode_attribute(key, value) for key, value in attributes.items() if value is not None])
    return f'"attributes":[{pairs}]'


def encode_context(context: SpanContext) -> str:
    return f'"traceId":"{context.trace_id}","spanId":"{context.span_id}"'


def encode_span(span: Span) -> str:
    fields = [
        encode_context(span.context),
        f'"name":{quote(span.name)},"kind":{span.kind}',
        f'"startTimeUnixNano":"{span.start_ns}","endTimeUnixNano":"{span.end_ns}"',
        encode_attributes(span.attributes),
    ]
    if span.parent_id:
        fields.append(f'"parentSpanId":"{span.parent_id}"')
    if span.link:
        fields.append(f'"links":[{{{encode_context(span.link)}}}]')
    if span.attributes.get("error.type"):
        fields.append(f'"status":{{"code":{STATUS_ERROR}}}')
    return "{" + ",".join(fields) + "}"


@cache
def file_name(pid: int) -> str:
    # Process ids repeat over time, and between containers.
    return f"python-{pid}-{system.random_id()}.jsonl"


def write(spans: list[Span]) -> None:
    pid = system.Real.getpid()
    resource = {"service.name": system.SERVICE_NAME, "process.pid": pid, "host.name": system.HOST_NAME}

    encoded = ",".join(map(encode_span, spans))
    scope = f'{{"scope":{{"name":"causet.recorder"}},"spans":[{encoded}]}}'
    line = f'{{"resourceSpans":[{{"resource":{{{encode_attributes(resource)}}},"scopeSpans":[{scope}]}}]}}'
    system.append(file_name(pid), line)
