"""An OTLP/HTTP receiver that writes the spans of each scenario into a file."""

import os
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from queue import Queue

import zstandard
from opentelemetry.proto.trace.v1.trace_pb2 import Span, TracesData

from servers import HOST, TIMEOUT_SECONDS


class Receiver(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__((HOST, 0), ExportHandler)
        self.batches: Queue[bytes] = Queue()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def environment(self, service: str) -> dict[str, str]:
        """The variables for an application that exports here, and nowhere else."""
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("OTEL_")}
        endpoint = f"http://{HOST}:{self.server_port}"
        return inherited | {"OTEL_SERVICE_NAME": service, "OTEL_EXPORTER_OTLP_ENDPOINT": endpoint, "no_proxy": HOST}

    def save(self, file: Path, requests: int) -> None:
        """Waits for the spans of that many requests. A server's span is exported after those of its statements."""
        data = TracesData()
        while sum(span.kind == Span.SPAN_KIND_SERVER for span in spans_in(data)) < requests:
            data.MergeFromString(self.batches.get(timeout=TIMEOUT_SECONDS))

        for span in spans_in(data):
            remove_folders(span)
        file.write_bytes(zstandard.compress(data.SerializeToString(), 9))


class ExportHandler(BaseHTTPRequestHandler):
    server: Receiver

    def do_POST(self) -> None:
        self.server.batches.put(self.read_body())
        self.send_response(200)
        self.end_headers()

    def read_body(self) -> bytes:
        if length := self.headers["Content-Length"]:
            return self.rfile.read(int(length))

        # The exporter for Node.js sends chunks.
        body = b""
        while size := int(self.rfile.readline(), 16):
            body += self.rfile.read(size)
            self.rfile.readline()
        self.rfile.readline()
        return body

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        pass


def spans_in(data: TracesData) -> list[Span]:
    return [span for resource in data.resource_spans for scope in resource.scope_spans for span in scope.spans]


def remove_folders(span: Span) -> None:
    """Keeps the paths of the recording machine out of stack traces."""
    for event in span.events:
        for attribute in event.attributes:
            if attribute.key == "exception.stacktrace":
                attribute.value.string_value = re.sub(r"(/[\w.@-]+)+/", "", attribute.value.string_value)
