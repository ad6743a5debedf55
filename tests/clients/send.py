"""Sends spans with the OpenTelemetry SDK for Python, and prints them, a JSON object each. Metrics are sent as well.

Usage: send.py grpc|http ENDPOINT NUMBER [Gzip|Deflate]
"""

import json
import sys

from grpc import Compression as GrpcCompression
from opentelemetry.exporter.otlp.proto.grpc.metric_exporter import OTLPMetricExporter as GrpcMetrics
from opentelemetry.exporter.otlp.proto.grpc.trace_exporter import OTLPSpanExporter as GrpcSpans
from opentelemetry.exporter.otlp.proto.http import Compression as HttpCompression
from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter as HttpMetrics
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter as HttpSpans
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import InMemoryMetricReader, MetricExportResult
from opentelemetry.sdk.resources import Resource
from opentelemetry.sdk.trace import SpanProcessor, TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor
from opentelemetry.trace import Link, SpanKind, StatusCode

protocol, endpoint, number = sys.argv[1], sys.argv[2], int(sys.argv[3])
compression = sys.argv[4] if len(sys.argv) > 4 else "Gzip"
if protocol == "grpc":
    spans = GrpcSpans(endpoint=endpoint, insecure=True, compression=GrpcCompression[compression])
    metrics = GrpcMetrics(endpoint=endpoint, insecure=True)
else:
    spans = HttpSpans(endpoint=f"{endpoint}/v1/traces", compression=HttpCompression[compression])
    metrics = HttpMetrics(endpoint=f"{endpoint}/v1/metrics")


class Print(SpanProcessor):
    def on_end(self, span):
        ids = span.get_span_context()
        sent = {
            "trace": f"{ids.trace_id:032x}",
            "span": f"{ids.span_id:016x}",
            "parent": f"{span.parent.span_id:016x}" if span.parent else "",
            "service": span.resource.attributes["service.name"],
            "name": span.name,
            "kind": span.kind.value + 1,
            "status": [span.status.status_code.value, span.status.description or ""],
            "times": [span.start_time, span.end_time],
            "attributes": dict(span.attributes),
            "events": [[event.timestamp, event.name, dict(event.attributes)] for event in span.events],
            "links": [f"{link.context.span_id:016x}" for link in span.links],
        }
        print(json.dumps(sent))


resource = Resource.create({"service.name": f"python-{protocol}"})
provider = TracerProvider(resource=resource)
provider.add_span_processor(Print())
provider.add_span_processor(BatchSpanProcessor(spans, max_queue_size=10 * number + 1000))
tracer = provider.get_tracer("clients")
links = []
for order in range(number):
    attributes = {"order": order, "items": ["tea", "ü"], "gift": order % 2 == 0, "price": 1.25}
    with tracer.start_as_current_span("order", kind=SpanKind.SERVER, attributes=attributes, links=links) as root:
        with tracer.start_as_current_span("pay", kind=SpanKind.CLIENT) as pay:
            pay.add_event("charged", {"amount": 1.5})
            if order % 10 == 0:
                pay.set_status(StatusCode.ERROR, "card declined")
        links = [Link(root.get_span_context())]
provider.shutdown()

reader = InMemoryMetricReader()
meter = MeterProvider(resource=resource, metric_readers=[reader]).get_meter("clients")
meter.create_counter("orders").add(number)
assert metrics.export(reader.get_metrics_data()) == MetricExportResult.SUCCESS, "metrics were refused"
