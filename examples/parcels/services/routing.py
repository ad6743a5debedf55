"""Plans the route of a parcel (gRPC, three replicas). Messages are JSON, so that no code has to be generated."""

import json
import os
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc
from common import active, work

HUBS = {"DE": 1, "FR": 2, "NL": 1, "PL": 2, "ES": 3}


def plan(request: dict[str, Any], _context: object) -> str:
    hubs = {"DE": 1, "FR": 2, "NL": 1} if active("truncated-map") else HUBS
    hops = hubs[request["country"]] + request["zone"] % 2
    work(12 + 4 * hops)
    return json.dumps({"hops": hops})


if __name__ == "__main__":
    server = grpc.server(ThreadPoolExecutor(4))
    methods = {"Plan": grpc.unary_unary_rpc_method_handler(plan, json.loads, str.encode)}
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("parcels.Routing", methods)])
    server.add_insecure_port(f"127.0.0.1:{os.environ['PORT']}")
    server.start()
    server.wait_for_termination()
