"""`instrument_redis()` with redis-py, the stock instrumentation, and the servers that `tests/races/run.sh` starts."""

import asyncio
import inspect
import json
import os
import random
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any
from unittest.mock import Mock

import pytest
import redis
import redis.asyncio
from opentelemetry.exporter.otlp.proto.common.trace_encoder import encode_spans
from opentelemetry.instrumentation.redis import RedisInstrumentor
from opentelemetry.sdk.trace import SpanLimits, TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

import causet
from causet._redis.clients import cluster_location
from causet._redis.ledger import Ledger

URL = os.environ["REDIS_URL"]
CLUSTER_URL = os.environ["REDIS_CLUSTER_URL"]
PIECES = ['{"a": [1, "b; c"]}', " ", "; ", "\n", "\\", '"', "'", "?", "null", "7", "ü\u2028\0", "...", "x" * 300]

exporter = InMemorySpanExporter()
provider = TracerProvider(span_limits=SpanLimits(max_span_attribute_length=4000))
provider.add_span_processor(SimpleSpanProcessor(exporter))
if "CAUSET_FIRST" in os.environ:
    causet.instrument_redis()
RedisInstrumentor().instrument(tracer_provider=provider)
causet.instrument_redis()


def untraced(*words: str, url: str = URL) -> None:
    subprocess.run(["redis-cli", "-u", url, *words], check=True, capture_output=True)


def run(*arguments: str) -> str:
    Path("spans.otlp").write_bytes(encode_spans(exporter.get_finished_spans()).SerializeToString())
    return subprocess.run([causet.executable(), *arguments, "spans.otlp"], capture_output=True, text=True).stdout


def check() -> Any:
    return json.loads(run("check", "--json"))["results"][0]


@pytest.fixture(autouse=True)
def fresh(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("causet.toml").write_text('[extract]\nrule-sets = ["database"]\n')
    for url in (URL, CLUSTER_URL):
        untraced("FLUSHALL", url=url)
    exporter.clear()


@pytest.fixture
def wait() -> Iterator[Callable[[Any], Any]]:
    loop = asyncio.new_event_loop()
    yield lambda result: loop.run_until_complete(result) if inspect.isawaitable(result) else result
    loop.close()


@pytest.mark.parametrize("library", [redis, redis.asyncio])
@pytest.mark.parametrize("url", [URL, CLUSTER_URL], ids=["standalone", "cluster"])
@pytest.mark.parametrize("mode", ["each", "pipeline", "transaction"])
def test_random_commands_hold_and_a_stale_read_does_not(library: Any, url: str, mode: str, wait: Any) -> None:
    if url == URL:
        clients = [library.from_url(url), library.from_url(f"{url}/1", decode_responses=True)]
    else:
        clients = [library.RedisCluster.from_url(url)]

    def send(client: Any, *commands: list[Any]) -> None:
        if mode == "each":
            for command in commands:
                wait(client.execute_command(*command))
            return
        pipeline = client.pipeline(transaction=mode == "transaction")
        for command in commands:
            pipeline.execute_command(*command)
        wait(pipeline.execute())

    choices = random.Random(1)
    for _ in range(100):
        a, b, c, d = ("{slot}" + key for key in choices.sample(PIECES, 4))
        value = choices.choice([1.5, *("".join(choices.choices(PIECES, k=count)) for count in range(4))])
        send(choices.choice(clients), ["SET", a, value], ["GET", a], ["MGET", b, c], ["DEL", d])
        send(choices.choice(clients), ["SETEX", b, 600, value])
    result = check()
    assert (result["verdict"], result["operations"]) == ("holds", 600), result

    send(clients[0], ["SET", "item", '{"price": 1}'])
    send(clients[0], ["SET", "item", '{"price": 2}'])
    untraced("SET", "item", '{"price": 1}', url=url)
    send(clients[0], ["GET", "item"])
    assert check()["verdict"] == "violated"

    for client in clients:
        wait(client.close() if library is redis else client.aclose())


def test_aborted_and_rejected_writes_are_not_lost_writes() -> None:
    client = redis.from_url(URL)
    client.set("k", "a")
    with client.pipeline() as pipeline:
        pipeline.watch("k")
        client.set("k", "b")
        pipeline.multi()
        with pytest.raises(redis.WatchError):
            pipeline.set("k", "a").execute()
    client.pipeline().execute_command("SETEX", "k", 0, "rejected").execute(raise_on_error=False)
    assert client.get("k") == b"b"
    assert check()["verdict"] == "holds"

    untraced("SET", "k", "a")
    client.get("k")
    assert check()["verdict"] == "violated"


def test_a_cancelled_write_is_not_a_lost_write(wait: Any) -> None:
    client = redis.asyncio.from_url(URL)
    wait(client.set("k", "a"))
    untraced("CLIENT", "PAUSE", "60000", "WRITE")
    with pytest.raises(asyncio.TimeoutError):
        wait(asyncio.wait_for(client.set("k", "b"), 0.1))
    assert wait(client.get("k")) == b"a"
    untraced("CLIENT", "UNPAUSE")
    wait(client.aclose())
    assert check()["verdict"] == "holds"


def test_spans_omit_passwords_and_reports_redact_values() -> None:
    client = redis.from_url(URL)
    with provider.get_tracer("shop").start_as_current_span("request") as request:
        client.pipeline().set("k", b"\xff").set("card", '{"number": "sensitive one"}').execute()
        client.mget("k", "card")
        with pytest.raises(redis.AuthenticationError):
            client.auth("hunter2", "ann")
    assert check()["verdict"] == "holds"

    spans = Path("spans.otlp").read_bytes()
    assert b"SET k sha256:a8100ae6aa1940d0b663bb31cd466142" in spans
    assert b"hunter2" not in spans

    show = ["analyze", "--trace-id", f"{request.get_span_context().trace_id:032x}", "-v"]
    assert "sensitive" not in run(*show) + run(*show, "--json")
    assert "sensitive" in run(*show, "--show-values")


def test_a_truncated_command_makes_the_verdict_unknown() -> None:
    client = redis.from_url(URL)
    client.set("j", "old")
    client.pipeline().mset(dict.fromkeys("abcdefghij", "x" * 500)).execute()
    client.get("j")
    assert check()["verdict"] == "unknown"


def test_it_may_precede_the_instrumentation_and_follows_the_stable_conventions() -> None:
    env = os.environ | {"CAUSET_FIRST": "1", "OTEL_SEMCONV_STABILITY_OPT_IN": "database,http"}
    command = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", __file__, "-k", "standalone"]
    subprocess.run(command, env=env, check=True)


def test_conditional_writes_counters_and_unloaded_scripts() -> None:
    client = redis.from_url(URL)
    client.pipeline().set("n", 1, nx=True).incr("n").append("n", "0").set("n", 5, get=True).getdel("n").execute()
    with pytest.raises(redis.exceptions.NoScriptError):
        client.evalsha("0" * 40, 1, "n")
    client.set("n", "mine", nx=True, px=60_000)
    assert check()["verdict"] == "holds"

    untraced("DEL", "n")
    client.set("n", "yours", nx=True, px=60_000)
    assert check()["verdict"] == "violated"


SAMPLED_CLIENT = """
import os, sys, redis, causet
from opentelemetry.instrumentation.redis import RedisInstrumentor
from opentelemetry.sdk.trace import TracerProvider, export, sampling
provider = TracerProvider(sampling.ALWAYS_OFF)
exporter = export.ConsoleSpanExporter(formatter=lambda span: span.to_json(indent=None) + os.linesep)
provider.add_span_processor(export.SimpleSpanProcessor(exporter))
RedisInstrumentor().instrument(tracer_provider=provider)
causet.instrument_redis(keys="a*", key_ratio=0.2221)
client = redis.from_url(sys.argv[1])
client.set("a", 1), client.set("b", "a")
os.wait() if os.fork() else client.get("a")
"""


def test_selected_keys_bypass_the_sampler_and_a_fork_counts_anew() -> None:
    lines = subprocess.check_output([sys.executable, "-c", SAMPLED_CLIENT, URL]).splitlines()
    spans = [json.loads(line)["attributes"] for line in lines]
    commands = [(span["db.query.text"], span["causet.redis.number"]) for span in spans if "db.query.text" in span]
    assert commands == [("SET a 1", 1), ("GET a", 1)]
    assert len({span["causet.redis.process"] for span in spans if span.get("causet.redis.mark") == "end"}) == 2


def test_a_processor_that_raises_on_marks_is_still_shut_down() -> None:
    processor = Mock(on_start=Mock(side_effect=ValueError))
    own = TracerProvider()
    own.add_span_processor(processor)
    ledger = Ledger(None)
    ledger.attach(own.get_tracer("test"))
    ledger.announce()
    own.shutdown()
    processor.shutdown.assert_called_once()


@pytest.mark.parametrize("library", [redis, redis.asyncio])
def test_a_command_that_a_cluster_pipeline_sends_again_counts_once(library: Any, wait: Any) -> None:
    client = library.RedisCluster.from_url(CLUSTER_URL)
    wait(client.set("n", 0))

    # The first attempt is refused, as while its slot moves.
    script = "if redis.call('INCR', '{n}tries') == 1 then return {err = 'TRYAGAIN'} end return 1"
    assert wait(client.pipeline().execute_command("EVAL", script, 1, "{n}tries").incr("n").execute()) == [1, 1]
    wait(client.close() if library is redis else client.aclose())

    spans = [span.attributes or {} for span in exporter.get_finished_spans() if "EVAL" in span.name]
    counted = [span for span in spans if span.get("causet.op.status") != "fail"]
    assert (len(spans), len(counted)) == (2, 1)
    assert [span for span in spans if "causet.redis.number" in span] == counted


def test_a_cluster_keeps_its_name_when_its_nodes_change() -> None:
    nodes = {port: Mock(host="a", port=port) for port in (2, 1)}
    manager = Mock(nodes_cache=nodes)
    name = {"server.address": "a", "server.port": 1}
    assert cluster_location(manager) == {**name, "causet.redis.nodes": "a:1 a:2"}

    nodes[1].host = "b"
    assert cluster_location(manager) == {**name, "causet.redis.nodes": "a:2 b:1"}


LEAVING_CLIENT = """
import os, signal, sys, threading, redis, causet
from opentelemetry.instrumentation.redis import RedisInstrumentor
from opentelemetry.sdk.trace import TracerProvider, export
provider = TracerProvider()
exporter = export.ConsoleSpanExporter(formatter=lambda span: span.to_json(indent=None) + os.linesep)
provider.add_span_processor(export.BatchSpanProcessor(exporter, schedule_delay_millis=1e6))
RedisInstrumentor().instrument(tracer_provider=provider)
causet.instrument_redis()
exec(sys.argv[2])
redis.from_url(sys.argv[1]).set("a", 1)
exec(sys.argv[3])
"""
TERMINATE = "signal.raise_signal(signal.SIGTERM)"
CHAIN = "old = signal.signal(signal.SIGTERM, lambda *args: callable(old) and old(*args))"
CHAIN_OR_EXIT = "old = signal.signal(signal.SIGTERM, lambda *args: old(*args) if callable(old) else sys.exit(9))"


@pytest.mark.parametrize(
    ("before", "after", "code", "has_end"),
    [
        ("", "os._exit(7)", 7, True),
        ("", TERMINATE, -signal.SIGTERM, True),
        ("signal.signal(signal.SIGTERM, lambda *_: os._exit(5))", TERMINATE, 5, True),
        ("signal.signal(signal.SIGTERM, signal.SIG_IGN)", TERMINATE, 0, True),
        ("", f"{CHAIN}; {TERMINATE}", 0, True),
        ("", f"{CHAIN_OR_EXIT}; {TERMINATE}", 9, True),
        ("exporter.export = lambda _: threading.Event().wait()", "os._exit(7)", 7, False),
        ("exporter.export = lambda _: threading.Event().wait()", TERMINATE, -signal.SIGTERM, False),
    ],
)
def test_a_worker_records_its_end_and_exits_as_it_would(before: str, after: str, code: int, *, has_end: bool) -> None:
    worker = subprocess.run([sys.executable, "-c", LEAVING_CLIENT, URL, before, after], capture_output=True, timeout=60)
    spans = [json.loads(line)["attributes"] for line in worker.stdout.splitlines()]
    assert worker.returncode == code, worker.stderr
    assert any(span.get("causet.redis.mark") == "end" for span in spans) == has_end
    assert any(span.get("db.statement") == "SET a 1" for span in spans) == has_end


FORKING_CLIENT = """
import os, sys, redis, causet
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.instrumentation.redis import RedisInstrumentor
from opentelemetry.sdk.trace import TracerProvider, export
provider = TracerProvider()
provider.add_span_processor(export.BatchSpanProcessor(OTLPSpanExporter(sys.argv[2]), schedule_delay_millis=1e6))
RedisInstrumentor().instrument(tracer_provider=provider)
causet.instrument_redis()
client = redis.from_url(sys.argv[1])
client.set("parent", 1)
provider.force_flush()
if os.fork() == 0:
    client.set("child", 1)
    os._exit(0)
os.wait()
"""


def test_a_forked_worker_exports_over_its_own_connection() -> None:
    ports: dict[bytes, int] = {}

    class Receiver(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            ports.update({key: self.client_address[1] for key in (b"parent", b"child") if b"SET " + key in body})
            self.send_response(200)
            self.send_header("Content-Length", "0")
            self.end_headers()

    with ThreadingHTTPServer(("127.0.0.1", 0), Receiver) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        endpoint = f"http://127.0.0.1:{server.server_port}/v1/traces"
        subprocess.run([sys.executable, "-c", FORKING_CLIENT, URL, endpoint], check=True, timeout=60)
        server.shutdown()
    assert ports[b"parent"] != ports[b"child"]


def test_an_unknown_sdk_causes_a_warning_at_startup() -> None:
    program = """
import causet
from opentelemetry import trace
class Provider(trace.TracerProvider):
    def get_tracer(self, *_): return object()
trace.set_tracer_provider(Provider())
causet.instrument_redis()
"""
    assert b"SDK is not supported" in subprocess.run([sys.executable, "-c", program], capture_output=True).stderr
