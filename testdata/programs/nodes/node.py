"""A node for the tests of `causet run --bin`: `node.py WORKLOAD STORE`.

STORE is the service that has the state, or `gossip` (broadcast only), or `memory`: the node keeps everything to itself,
which is wrong with several nodes or after a crash, or `disk`: the same in a file, which survives crashes.
"""

import json
import os
import sys
import threading
import time
from pathlib import Path
from queue import SimpleQueue
from typing import Any

Body = dict[str, Any]


class Node:
    def __init__(self, workload: str, store: str) -> None:
        self.workload, self.store = workload, store
        self.name = ""
        self.neighbors: list[str] = []
        self.messages: set[int] = set()
        self.file = Path(os.environ["CAUSET_DATA"], "state")
        self.values: Body = json.loads(self.file.read_text()) if self.file.exists() else {}
        self.last_id = 0
        self.waiting: dict[int, SimpleQueue[Body]] = {}
        self.lock = threading.RLock()

    def send(self, dest: str, body: Body) -> None:
        with self.lock:
            print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    def new_id(self) -> int:
        with self.lock:
            self.last_id += 1
            return self.last_id

    def ask_store(self, body: Body) -> Body:
        if self.store in ("memory", "disk"):
            with self.lock:
                return self.ask_self(body)
        request = self.new_id()
        self.waiting[request] = SimpleQueue()
        self.send(self.store, body | {"msg_id": request})
        return self.waiting[request].get()

    def ask_self(self, body: Body) -> Body:
        key = str(body["key"])
        if body["type"] == "read":
            return {"type": "read_ok", "value": self.values[key]} if key in self.values else error(20)
        if body["type"] == "cas" and self.values.get(key) != body["from"]:
            return error(22)
        self.values[key] = body.get("value", body.get("to"))
        if self.store == "disk":
            self.file.with_suffix(".new").write_text(json.dumps(self.values))
            self.file.with_suffix(".new").replace(self.file)
        return {"type": body["type"] + "_ok"}

    def replace(self, old: object, new: object, key: str = "root") -> bool:
        request = {"type": "cas", "key": key, "from": old, "to": new, "create_if_not_exists": True}
        return bool(self.ask_store(request)["type"] == "cas_ok")

    def transact(self, steps: list[list[Any]]) -> Body:
        old = self.ask_store({"type": "read", "key": "root"}).get("value")
        lists, done = dict(old or {}), []
        for function, key, value in steps:
            if function == "append":
                lists[str(key)] = [*lists.get(str(key), []), value]
            done.append([function, key, value if function == "append" else lists.get(str(key))])
        return {"type": "txn_ok", "txn": done} if self.replace(old, lists) else error(30)

    def add(self, delta: int) -> int:
        """Also for reads: only a change is sure to see the latest state of seq-kv, so each one is counted."""
        while True:
            old = self.ask_store({"type": "read", "key": "root"}).get("value")
            total, changes = old or (0, 0)
            if self.replace(old, [total + delta, changes + 1]):
                return int(total + delta)

    def log(self, key: str) -> list[list[int]]:
        return list(self.ask_store({"type": "read", "key": key}).get("value", []))

    def append(self, key: str, message: int) -> int:
        while True:
            log = self.log(key)
            if self.replace(log or None, [*log, [len(log), message]], key):
                return len(log)

    def gossip(self) -> None:
        while True:
            time.sleep(0.05)
            for neighbor in self.neighbors:
                self.send(neighbor, {"type": "gossip", "messages": list(self.messages)})

    def answer(self, body: Body) -> Body:
        match body["type"], self.workload:
            case "init", _:
                self.name = body["node_id"]
            case "topology", _:
                self.neighbors = body["topology"][self.name] if self.store == "gossip" else []
                threading.Thread(target=self.gossip, daemon=True).start()
            case "broadcast", _:
                self.messages.add(body["message"])
            case "read", "broadcast":
                return {"type": "read_ok", "messages": list(self.messages)}
            case "generate", _ if self.store == "memory":
                return {"type": "generate_ok", "id": self.new_id()}
            case "generate", _:
                return {"type": "generate_ok", "id": self.ask_store({"type": "ts"})["ts"]}
            case "txn", _:
                return self.transact(body["txn"])
            case "add", _:
                self.add(body["delta"])
            case "read", "g-counter":
                return {"type": "read_ok", "value": self.add(0)}
            case "send", _:
                return {"type": "send_ok", "offset": self.append(body["key"], body["msg"])}
            case "poll", _:
                # A poll need not return all that there is.
                batches = {key: self.log(key)[at : at + 16] for key, at in body["offsets"].items()}
                return {"type": "poll_ok", "msgs": batches}
            case "commit_offsets" | "list_committed_offsets", _:
                return {"type": body["type"] + "_ok", "offsets": {}}
            case _:
                return self.ask_store(body)
        return {"type": body["type"] + "_ok"}

    def respond(self, client: str, body: Body) -> None:
        self.send(client, self.answer(body) | {"in_reply_to": body["msg_id"]})

    def run(self) -> None:
        for line in sys.stdin:
            message = json.loads(line)
            body = message["body"]
            if body["type"] == "gossip":
                self.messages.update(body["messages"])
            elif "in_reply_to" not in body:
                threading.Thread(target=self.respond, args=(message["src"], body), daemon=True).start()
            elif body["in_reply_to"] in self.waiting:
                self.waiting[body["in_reply_to"]].put(body)


def error(code: int) -> Body:
    return {"type": "error", "code": code}


if __name__ == "__main__":
    Node(sys.argv[1], sys.argv[2]).run()
