"""A shop of three services that export their spans with the OpenTelemetry SDK: docs/guide/ci.md.

To stay small, the services share a process and call each other as functions. With --broken, one of them has a bug.
"""

import contextlib
import sys
import time

from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.sdk.resources import Resource
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor
from opentelemetry.trace import SpanKind, Tracer

ORDERS = 100
PRICES = {"tea": 4, "coffee": 5, "cocoa": 6, "mate": 7}


def service(name: str) -> Tracer:
    # The exporter sends to OTEL_EXPORTER_OTLP_ENDPOINT, or else to localhost:4318. The provider flushes it at exit.
    provider = TracerProvider(resource=Resource.create({"service.name": name, "service.instance.id": f"{name}-1"}))
    provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
    return provider.get_tracer("shop")


frontend, checkout, pricing = service("frontend"), service("checkout"), service("pricing")


def get_price(item: str) -> int:
    with pricing.start_as_current_span("GET /price", kind=SpanKind.SERVER):
        time.sleep(0.005)
        return PRICES[item]


def post_checkout(item: str) -> int:
    with checkout.start_as_current_span("POST /checkout", kind=SpanKind.SERVER):
        time.sleep(0.005)
        with checkout.start_as_current_span("GET", kind=SpanKind.CLIENT):
            return get_price(item)


def post_order(item: str) -> int:
    with frontend.start_as_current_span("POST /order", kind=SpanKind.SERVER, attributes={"item": item}):
        time.sleep(0.005)
        with frontend.start_as_current_span("POST", kind=SpanKind.CLIENT):
            return post_checkout(item)


def main() -> None:
    items = list(PRICES)
    if "--broken" in sys.argv:
        del PRICES["mate"]
    served = 0
    for order in range(ORDERS):
        with contextlib.suppress(KeyError):
            post_order(items[order % len(items)])
            served += 1
    print(f"{served} of {ORDERS} orders succeeded")


if __name__ == "__main__":
    main()
