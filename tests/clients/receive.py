"""Receives the spans of `causet serve --otlp-protocol grpc` with grpcio, and checks what it does after each kind of response.

usage: receive.py CAUSET
"""

import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, field
from os import environ
from queue import Queue

import grpc
from google.protobuf.duration_pb2 import Duration
from google.rpc.error_details_pb2 import RetryInfo  # type: ignore[import-untyped]
from google.rpc.status_pb2 import Status  # type: ignore[import-untyped]
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import (
    ExportTracePartialSuccess,
    ExportTraceServiceRequest,
    ExportTraceServiceResponse,
)
from opentelemetry.proto.collector.trace.v1.trace_service_pb2_grpc import add_TraceServiceServicer_to_server

Answer = Callable[[grpc.ServicerContext], ExportTraceServiceResponse]

PATIENCE_SECONDS = 60
RETRYABLE = {"CANCELLED", "DEADLINE_EXCEEDED", "ABORTED", "OUT_OF_RANGE", "UNAVAILABLE", "DATA_LOSS"}


@dataclass
class Call:
    request: ExportTraceServiceRequest
    time: float


@dataclass
class Receiver:
    """Gives one answer to the first call, and accepts all others."""

    first: Answer | None
    calls: Queue[Call] = field(default_factory=Queue)

    def Export(self, request: ExportTraceServiceRequest, context: grpc.ServicerContext) -> ExportTraceServiceResponse:
        assert ("x-team", "a b") in context.invocation_metadata()
        self.calls.put(Call(request, time.monotonic()))
        answer, self.first = self.first, None
        return answer(context) if answer else ExportTraceServiceResponse()

    def next(self) -> Call:
        return self.calls.get(timeout=PATIENCE_SECONDS)


@dataclass
class Server:
    process: subprocess.Popen[str]
    port: int

    def set(self, key: str, value: str) -> None:
        command = "*3\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in ("SET", key, value))
        with socket.create_connection(("127.0.0.1", self.port), PATIENCE_SECONDS) as connection:
            connection.sendall(command.encode())
            assert connection.recv(100) == b"+OK\r\n"

    def stop(self) -> str:
        """Returns its warnings."""
        self.process.terminate()
        return self.process.communicate(timeout=PATIENCE_SECONDS)[1]


@contextmanager
def exporting_to(receiver: Receiver) -> Iterator[Server]:
    listener = grpc.server(ThreadPoolExecutor(1))
    add_TraceServiceServicer_to_server(receiver, listener)  # type: ignore[no-untyped-call]
    port = listener.add_insecure_port("127.0.0.1:0")
    listener.start()

    with tempfile.TemporaryDirectory() as data:
        command = [sys.argv[1], "serve", "raft", "--data", data, "--listen", "127.0.0.1:0"]
        command += ["--otlp", f"http://127.0.0.1:{port}", "--otlp-protocol", "grpc"]
        environment = {**environ, "OTEL_EXPORTER_OTLP_HEADERS": "x-team=a%20b"}
        process = subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        try:
            assert process.stdout
            yield Server(process, int(process.stdout.readline().split(",")[0].rsplit(":", 1)[1]))
        finally:
            process.kill()
            process.wait()
            listener.stop(None)


def failure(code: grpc.StatusCode, delay: Duration | None = None) -> Answer:
    def answer(context: grpc.ServicerContext) -> ExportTraceServiceResponse:
        if delay is not None:
            status = Status(code=code.value[0], message="100% naïve")
            status.details.add().Pack(RetryInfo(retry_delay=delay))
            context.set_trailing_metadata((("grpc-status-details-bin", status.SerializeToString()),))
        context.abort(code, "100% naïve")

    return answer


def partial_success(rejected: int) -> Answer:
    partial = ExportTracePartialSuccess(rejected_spans=rejected, error_message="too old")
    return lambda _: ExportTraceServiceResponse(partial_success=partial)


def check(answer: Answer, retried_after: float | None, warning: str) -> None:
    """`retried_after` is the least number of seconds, or None if the request must not come again."""
    receiver = Receiver(answer)
    with exporting_to(receiver) as server:
        server.set("k", "1")
        first = receiver.next()
        server.set("k", "2")
        second = receiver.next()
        warnings = server.stop()

    assert (first.request == second.request) == (retried_after is not None), warnings
    assert second.time - first.time >= (retried_after or 0)
    assert warning in warnings, warnings
    assert retried_after is None or "lost" not in warnings, warnings


def check_large_values() -> None:
    """The spans that pile up during a slow call exceed what grpcio takes in one message."""

    def slowly(_: grpc.ServicerContext) -> ExportTraceServiceResponse:
        time.sleep(4)
        return ExportTraceServiceResponse()

    receiver = Receiver(slowly)
    with exporting_to(receiver) as server:
        server.set("warm", "up")
        receiver.next()
        # A longer value would be exported as its digest.
        for number in range(180):
            server.set(f"k{number}", "x" * 60_000)
        warnings = server.stop()

    resources = [resource for call in receiver.calls.queue for resource in call.request.resource_spans]
    spans = [span for resource in resources for scope in resource.scope_spans for span in scope.spans]
    assert sum(span.ByteSize() > 60_000 for span in spans) == 180, warnings
    assert "lost" not in warnings, warnings


def main() -> None:
    for code in grpc.StatusCode:
        if code != grpc.StatusCode.OK:
            check(failure(code), 0 if code.name in RETRYABLE else None, f'status {code.value[0]}: "100% naïve"')
    for code in (grpc.StatusCode.RESOURCE_EXHAUSTED, grpc.StatusCode.UNAVAILABLE):
        check(failure(code, Duration(seconds=1, nanos=500_000_000)), 1.5, "queued for a retry")
    check(partial_success(1), None, "1 spans are lost")
    check(partial_success(0), None, 'the receiver warns: "too old"')
    check_large_values()
    print("the exporter follows OTLP over gRPC")


if __name__ == "__main__":
    main()
