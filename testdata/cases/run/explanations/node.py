"""Wrong nodes for Maelstrom's protocol. usage: node.py MODE"""

import json
import sys
from collections.abc import Callable
from functools import partial
from typing import Any

Body = dict[str, Any]


class Node:
    def __init__(self, mode: str) -> None:
        self.mode, self.name, self.count = mode, "", 0
        self.peers: list[str] = []
        self.seen: set[int] = set()
        self.waiting: dict[int, Callable[[Body], None]] = {}

    def send(self, dest: str, body: Body) -> None:
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    def reply(self, request: Body, **body: object) -> None:
        asked = request["body"]
        self.send(request["src"], {"type": asked["type"] + "_ok", "in_reply_to": asked["msg_id"], **body})

    def ask(self, then: Callable[[Body], None], **body: object) -> None:
        self.count += 1
        self.waiting[self.count] = then
        self.send("lin-kv", {**body, "msg_id": self.count})

    def transact(self, request: Body, stored: Body) -> None:
        lists, steps = stored.get("value", {}), request["body"]["txn"]
        for step in steps:
            if step[0] == "r":
                step[2] = lists.get(str(step[1]))
            else:
                lists[str(step[1])] = [*lists.get(str(step[1]), []), step[2]]
        self.ask(lambda _: self.reply(request, txn=steps), type="write", key="root", value=lists)

    def handle(self, message: Body) -> None:
        body = message["body"]
        if "in_reply_to" in body:
            self.waiting.pop(body["in_reply_to"])(body)
        elif body["type"] == "init":
            self.name = body["node_id"]
            self.peers = [node for node in body["node_ids"] if node != self.name]
            self.reply(message)
        elif self.mode == "own-counter":  # Each node counts by itself.
            self.count += 1
            self.reply(message, id=self.count)
        elif self.mode == "write-for-cas":  # Reads the whole database and writes it back, without comparing.
            self.ask(partial(self.transact, message), type="read", key="root")
        elif body["type"] == "spread":
            self.seen.add(body["message"])
        elif body["type"] == "broadcast":  # The mode no-retry: each peer is told once.
            self.seen.add(body["message"])
            for peer in self.peers:
                self.send(peer, {"type": "spread", "message": body["message"]})
            self.reply(message)
        elif body["type"] == "read":
            self.reply(message, messages=sorted(self.seen))
        else:
            self.reply(message)


if __name__ == "__main__":
    node = Node(sys.argv[1])
    for line in sys.stdin:
        node.handle(json.loads(line))
