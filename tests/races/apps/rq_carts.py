"""`rq_carts.py URL write VERSION | read`: an RQ worker writes carts in forked children, which leave by `os._exit`."""

import os
import signal
import sys

import causet
import redis
import rq
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.instrumentation.redis import RedisInstrumentor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor

CARTS = [f"cart:{number}" for number in range(3)]

provider = TracerProvider()
provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
RedisInstrumentor().instrument(tracer_provider=provider)
causet.instrument_redis()
client = redis.Redis.from_url(sys.argv[1])


class Worker(rq.Worker):
    def subscribe(self) -> None:
        """Takes no remote commands: the thread that waits for them sometimes delays the end by a minute."""


def save(cart: str, version: str) -> None:
    client.set(cart, version)
    if "KILL_JOBS" in os.environ:
        provider.force_flush()
        signal.raise_signal(signal.SIGKILL)


if sys.argv[2] == "write":
    queue = rq.Queue("carts", connection=client)
    for cart in CARTS:
        queue.enqueue("__main__.save", cart, sys.argv[3])
    Worker([queue], connection=client).work(burst=True, logging_level="CRITICAL")
else:
    for cart in CARTS:
        client.get(cart)
