#!/usr/bin/env python3
"""Wrong nodes for Maelstrom's protocol. usage: node.py MODE"""
import fcntl
import json
import os
import sys
import time
from typing import Any

Body = dict[str, Any]

mode = sys.argv[1]
me, turn = "", 0
nodes: list[str] = []
data: dict[Any, Any] = {}


def send(dest: str, body: Body) -> None:
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request: Body, **body: Any) -> None:
    send(request["src"], {"type": request["body"]["type"] + "_ok", **body, "in_reply_to": request["body"]["msg_id"]})


def register(request: Body) -> None:
    body = request["body"]
    key = body["key"]
    if body["type"] == "write":
        data[key] = body["value"]
        reply(request)
    elif key not in data:
        reply(request, type="error", code=20)
    elif body["type"] == "read":
        reply(request, value=data[key])
    elif data[key] == body["from"] or mode == "cas-never-compares":
        data[key] = body["to"]
        reply(request)
    else:
        reply(request, type="error", code=22)


def shared(request: Body) -> None:  # Stands for a server with a transport of its own: the nodes meet in a file.
    global data
    with open("shared.json", "a+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        data = dict(json.loads(file.read() or "[]"))
        register(request)
        file.truncate(0)
        json.dump(list(data.items()), file)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        me, nodes = body["node_id"], body["node_ids"]
        marker = os.path.join(os.environ["CAUSET_DATA"], "started")
        if os.path.exists(marker) and mode == "slow-restart":
            time.sleep(4)
        open(marker, "w").close()
        if mode == "shared-file" and me == nodes[0]:
            open("shared.json", "w").close()
        reply(message)
    elif mode == "echo":
        reply(message, echo=body["echo"])
    elif mode == "panics":  # As a Go program does.
        sys.exit("panic: illegal index 0\n\ngoroutine 22 [running]:\nmain.replicate()\n\traft.go:329 +0x14c")
    elif mode == "slow-restart":  # Counts from 1 again after a restart.
        turn += 1
        reply(message, id=f"{me}-{turn}")
    elif mode == "shared-file":
        shared(message)
    else:
        register(message)
