"""A durable store on n1 that reports invariants, in the lockstep protocol. The arguments name its peculiarities.

n1 regularly tells all nodes how many operations it has executed. If `reports.json` exists, each node also sends the
reports that this file lists for it, whenever it starts.
"""

import json
import sys
from pathlib import Path
from typing import Any

MODES = sys.argv[1:]
SCRIPT = Path("reports.json")
Json = dict[str, Any]


class Store:
    def __init__(self, init: Json, now: int) -> None:
        self.me = init["node_id"]
        self.nodes = init["node_ids"]
        self.started = now
        self.latest_heartbeat = -1
        self.values: dict[int, int] = {}
        self.waiting: dict[int, tuple[str, Json]] = {}
        self.executed = 0
        for request in init["records"]:
            self.execute(request)
        assert "asserts" not in MODES or self.executed < 3, "too many records"

        self.send("c0", type="init_ok", in_reply_to=init["msg_id"], reusable=True)
        self.report("recovered", "executed", value=0 if "forgets" in MODES else self.executed)
        self.report("progress", "executed", value=self.executed)
        self.report("sometimes", "recovers", holds=self.executed > 0)
        if SCRIPT.exists():
            for report in json.loads(SCRIPT.read_text()).get(self.me, []):
                self.send("host", **report)
        if self.me == "n1":
            self.send("host", type="set_timer", name="heartbeat", after=0 if "spins" in MODES else 100)

    def send(self, dest: str, **body: object) -> None:
        print(json.dumps({"src": self.me, "dest": dest, "body": body}))

    def report(self, kind: str, name: str, **fields: object) -> None:
        if "silent" not in MODES:
            self.send("host", type=kind, name=name, **fields)

    def execute(self, request: Json) -> Json:
        self.executed += 1
        kind, key = request["type"], request["key"]
        if kind != "write" and key not in self.values:
            return {"type": "error", "code": 20}
        if kind == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if kind == "cas" and self.values[key] != request["from"]:
            return {"type": "error", "code": 22}
        self.values[key] = request["value" if kind == "write" else "to"]
        return {"type": kind + "_ok"}

    def on_timer(self, now: int) -> None:
        if "spins" in MODES:
            self.send("host", type="set_timer", name="heartbeat", after=0)
            return
        for node in self.nodes:
            self.send(node, type="heartbeat", sent=now, executed=self.executed)
        self.send("host", type="set_timer", name="heartbeat", after=100)

    def on_heartbeat(self, body: Json, now: int) -> None:
        if "needs-fifo" in MODES:
            assert body["sent"] > self.latest_heartbeat, "out of order"
            assert body["sent"] >= self.started, "for an earlier incarnation"
            self.latest_heartbeat = body["sent"]

        is_behind = "lags" in MODES or ("lags-for-20s" in MODES and now < 20_000)
        if not (is_behind and self.me == "n3"):
            self.report("progress", "executed", value=body["executed"])
        self.report("agree", "heartbeat", key=body["sent"], value=self.me if "disagrees" in MODES else body["executed"])

    def on_persist_ok(self, msg_id: int) -> None:
        client, request = self.waiting.pop(msg_id)
        self.send(client, in_reply_to=msg_id, **self.execute(request))
        self.report("promise", "executed", value=self.executed)
        self.report("progress", "executed", value=self.executed)

    def on_request(self, client: str, request: Json) -> None:
        msg_id = request["msg_id"]
        if self.me == "n2" and "n2-is-mute" in MODES:
            return
        if self.me != "n1":
            self.send(client, type="error", code=11, in_reply_to=msg_id)
        elif request["type"] == "cas" and "declines-cas" in MODES:
            self.send(client, type="error", code=10, in_reply_to=msg_id)
        elif request["type"] == "cas" and "fails-cas" in MODES:
            self.send(client, type="error", text="no code", in_reply_to=msg_id)
        else:
            self.waiting[msg_id] = (client, request)
            self.send("host", type="persist", msg_id=msg_id, records=[request])


for line in sys.stdin:
    message = json.loads(line)
    kind = message["body"]["type"]
    if kind == "init":
        store = Store(message["body"], message["now"])
    elif kind == "timer":
        store.on_timer(message["now"])
    elif kind == "heartbeat":
        store.on_heartbeat(message["body"], message["now"])
    elif kind == "persist_ok":
        store.on_persist_ok(message["body"]["in_reply_to"])
    else:
        store.on_request(message["src"], message["body"])
    store.send("host", type="done", role="primary" if store.me == "n1" else "backup")
    sys.stdout.flush()
