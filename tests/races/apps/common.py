"""What the Python applications share."""

import os
import time
from collections.abc import Callable

import causet
from opentelemetry import trace
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor

# Takes the number of the round's rows, and the user.
Handler = Callable[[int, int], None]


class Conflict(Exception):
    """The request is refused with the status 409."""


def start_tracing() -> None:
    provider = TracerProvider()
    provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter(), schedule_delay_millis=100))
    trace.set_tracer_provider(provider)
    if os.environ["WITH_SETUP"] == "1":
        causet.instrument_databases()


def work() -> None:
    """Stands for what an application does between reading and writing, such as calling a payment provider."""
    time.sleep(0.05)


def pattern_of(handler: Handler) -> str:
    return handler.__name__.replace("_", "-") + "/<int:number>/<int:user>"
