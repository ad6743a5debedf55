"""Lists on the first node, in the lockstep protocol. The argument names a mistake that it makes."""

import json
import os
import sys
import time
from typing import Any

MISTAKE = sys.argv[1]


class Lists:
    starts = 0

    def __init__(self, init: dict[str, Any]) -> None:
        Lists.starts += 1
        self.me = init["node_id"]
        self.seed = init.get("seed", 0)
        self.lists: dict[str, list[int]] = {}
        if MISTAKE != "late" and init["records"] and MISTAKE != "forgets":
            # Each write replaces the log.
            [self.lists] = init["records"]
        self.replies: dict[int, tuple[str, list[Any]]] = {}

        self.send("c0", type="init_ok", in_reply_to=init["msg_id"], reusable=MISTAKE != "single-use")
        if MISTAKE == "late":
            sys.stdout.flush()
            time.sleep(0.5)
        elif MISTAKE == "busy":
            self.send("host", type="set_timer", name="busy", after=0)
        self.send("host", type="set_timer", name="cancelled", key=-1, after=1)
        self.send("host", type="set_timer", name="cancelled", key=-1, after=None)

    def send(self, dest: str, **body: object) -> None:
        print(json.dumps({"src": self.me, "dest": dest, "body": body}))

    def step(self, src: str, body: dict[str, Any]) -> None:
        if body["type"] == "timer" and body["name"] == "busy":
            self.send("host", type="set_timer", name="busy", after=0)
            return
        if body["type"] == "persist_ok" and MISTAKE == "slow":
            self.send("host", type="set_timer", name="reply", key=body["in_reply_to"], after=4000)
            return
        if body["type"] == "timer":
            body = {"type": "persist_ok", "in_reply_to": body["key"]}
        if body["type"] == "persist_ok":
            client, steps = self.replies.pop(body["in_reply_to"])
            self.send(client, type="txn_ok", in_reply_to=body["in_reply_to"], txn=[] if MISTAKE == "reply" else steps)
            return

        writes = any(step[0] == "append" for step in body["txn"])
        if self.me != "n1" or MISTAKE == "refuses" or (MISTAKE == "read-only" and writes):
            self.send(src, type="error", code=11, in_reply_to=body["msg_id"])
            return

        if MISTAKE == "mute":
            return
        self.misbehave()
        for step in body["txn"]:
            items = self.lists.setdefault(str(step[1]), [])
            if step[0] == "append":
                items.append(step[2])
            else:
                step[2] = list(items)
        self.replies[body["msg_id"]] = (src, body["txn"])
        self.send("host", type="persist", msg_id=body["msg_id"], records=[self.lists], replace=True)

    def misbehave(self) -> None:
        print(f"process {os.getpid()} is at work", file=sys.stderr)
        if MISTAKE == "exits":
            sys.exit(1)
        elif MISTAKE == "exits-or-logs":
            if self.seed % 8:
                sys.exit(1)
            print("hello")
        elif MISTAKE == "hangs":
            time.sleep(600)
        elif MISTAKE == "logs":
            print("hello")
        elif MISTAKE == "address":
            self.send("n9", type="hello")
        elif MISTAKE == "timer":
            self.send("host", type="set_timer", name="tick", after=-1)
        elif MISTAKE == "random":
            self.send("host", type="set_timer", name="tick", key=os.getpid(), after=None)
        elif MISTAKE == "leaks":
            self.send("host", type="set_timer", name="tick", key=Lists.starts, after=None)


for line in sys.stdin:
    message = json.loads(line)
    if message["body"]["type"] == "init":
        node = Lists(message["body"])
    else:
        node.step(message["src"], message["body"])
    node.send("host", type="done", role="primary" if node.me == "n1" else None)
    sys.stdout.flush()
