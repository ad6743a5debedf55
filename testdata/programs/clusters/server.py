"""A register store for the tests of cluster files: python3 server.py MODE PEERS

n1 has the data in its folder. Clients send a line of JSON over TCP to any node, which passes it on to n1.

    proxy    passes on everything: linearizable. All nodes send each other heartbeats
    cache    answers reads with what n1 has sent it over UDP: stale when it is cut off
    alone    passes on nothing
    unsynced as proxy, but n1 does not sync its file
"""

from __future__ import annotations

import json
import os
import socket
import socketserver
import sys
import threading
import time
import urllib.request
from typing import Any

PORT = 700
MODE, PEERS = sys.argv[1], sys.argv[2].split(",")
IS_PRIMARY = MODE == "alone" or socket.gethostname() == "n1"
LOG = os.path.join(os.environ["CAUSET_DATA"], "log")
lock = threading.Lock()
registers: dict[str, Any] = {}


def perform(request: dict[str, Any]) -> object:
    if "REQUEST_LOG" in os.environ:
        with open(os.environ["REQUEST_LOG"], "a") as requests:
            print(request["f"], file=requests)

    key, value = str(request["key"]), request["input"]
    with lock:
        if request["f"] == "read":
            return registers.get(key)
        if request["f"] == "cas":
            if registers.get(key) != value[0]:
                return False
            value = value[1]
        registers[key] = value
        os.write(log, (json.dumps({key: value}) + "\n").encode())
        if MODE == "proxy":
            os.fsync(log)
        return True if request["f"] == "cas" else None


def export_span(traceparent: str, start_ns: int) -> None:
    pairs = [pair.split("=") for pair in os.environ["OTEL_RESOURCE_ATTRIBUTES"].split(",")]
    pairs.append(["service.name", os.environ["OTEL_SERVICE_NAME"]])
    _, trace, parent, _ = traceparent.split("-")
    span = {"traceId": trace, "spanId": os.urandom(8).hex(), "parentSpanId": parent, "name": "serve", "kind": 2}
    span |= {"startTimeUnixNano": start_ns, "endTimeUnixNano": time.time_ns()}
    resource = {"attributes": [{"key": key, "value": {"stringValue": value}} for key, value in pairs]}
    body = json.dumps({"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": [span]}]}]}).encode()
    url = os.environ["OTEL_EXPORTER_OTLP_ENDPOINT"] + "/v1/traces"
    urllib.request.urlopen(urllib.request.Request(url, body, {"content-type": "application/json"})).close()


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        primary = None
        for line in self.rfile:
            request, start_ns = json.loads(line), time.time_ns()
            if IS_PRIMARY or (MODE == "cache" and request["f"] == "read"):
                reply = json.dumps(perform(request)).encode() + b"\n"
                if "--spans" in sys.argv:
                    export_span(request["traceparent"], start_ns)
            else:
                primary = primary or socket.create_connection(("n1", PORT)).makefile("rwb")
                primary.write(line)
                primary.flush()
                reply = primary.readline()
                if not reply:
                    return
            self.wfile.write(reply)


def replicate() -> None:
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind(("0.0.0.0", PORT))
    while True:
        if IS_PRIMARY:
            with lock:
                state = json.dumps(registers).encode()
            for peer in PEERS[1:]:
                udp.sendto(state, (peer, PORT))
            time.sleep(0.01)
        else:
            registers.update(json.loads(udp.recv(65536)))


def send_heartbeats() -> None:
    udp = socket.socket(type=socket.SOCK_DGRAM)
    while True:
        for peer in PEERS:
            udp.sendto(b"", (peer, PORT))
        time.sleep(0.02)


log = os.open(LOG, os.O_WRONLY | os.O_APPEND | os.O_CREAT)
os.fsync(os.open(os.path.dirname(LOG), os.O_RDONLY))
with open(LOG) as entries:
    for entry in entries:
        registers.update(json.loads(entry))
if MODE in ("cache", "proxy"):
    threading.Thread(target=replicate if MODE == "cache" else send_heartbeats).start()
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.request_queue_size = 64
socketserver.ThreadingTCPServer(("0.0.0.0", PORT), Handler).serve_forever()
