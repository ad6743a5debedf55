#!/usr/bin/env python3
"""Wrong nodes for Maelstrom's protocol. usage: careless.py MODE"""
import json
import sys

mode = sys.argv[1]
me, nodes, count, waiting, data, logs, turn = None, [], 0, {}, {}, {}, 0


def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **body):
    send(request["src"], {"type": request["body"]["type"] + "_ok", **body, "in_reply_to": request["body"]["msg_id"]})


def ask(dest, then, **body):
    global count
    count += 1
    waiting[count] = then
    send(dest, {**body, "msg_id": count})


def register(request):
    body = request["body"]
    key = body["key"]
    if body["type"] == "write":
        data[key] = body["value"]
        reply(request)
    elif key not in data:
        reply(request, type="error", code=20)
    elif body["type"] == "read":
        reply(request, value=data[key])
    elif data[key] == body["from"]:
        data[key] = body["to"]
        reply(request)
    else:
        reply(request, type="error", code=22)


def forward(request):
    if mode == "busy-but-forwarded" and request["body"]["type"] == "write":  # Says "certainly failed", and passes the write on.
        reply(request, type="error", code=11)
        ask(nodes[0], lambda _: None, **request["body"])
    else:
        ask(nodes[0], lambda answer: reply(request, **answer), **request["body"])


def log(request):
    body = request["body"]
    if body["type"] == "send":
        logs.setdefault(body["key"], []).extend([body["msg"]] * (2 if mode == "appends-twice" else 1))
        reply(request, offset=len(logs[body["key"]]) - 1)
    elif body["type"] == "poll":  # The mode poll-skips leaves out the message at the offset that was asked for.
        reply(request, msgs={key: list(enumerate(logs.get(key, [])))[start + (mode == "poll-skips"):] for key, start in body["offsets"].items()})
    else:
        reply(request, **({"offsets": {}} if body["type"] == "list_committed_offsets" else {}))


def keep(request):  # Tells no other node, and answers some reads only when the client has given up and asks again.
    global turn
    kind = request["body"]["type"]
    if kind == "broadcast":
        data[request["body"]["message"]] = True
    if request["src"] in waiting:
        reply(waiting.pop(request["src"]), messages=list(data))
    elif kind == "read" and (turn := turn + 1) % 2 == 0:
        waiting[request["src"]] = request
        return
    reply(request, **({"messages": list(data)} if kind == "read" else {}))


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if "in_reply_to" in body:
        waiting.pop(body["in_reply_to"])(body)
    elif body["type"] == "init":
        me, nodes = body["node_id"], body["node_ids"]
        reply(message)
    elif mode == "keeps-to-itself":
        keep(message)
    elif mode in ("poll-skips", "appends-twice"):
        log(message)
    elif me == nodes[0]:
        register(message)
    else:
        forward(message)
