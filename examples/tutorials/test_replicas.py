"""Tests a primary and its replica through a failover."""

import causet


class Store:
    def __init__(self) -> None:
        self.primary: dict[str, int] = {}
        self.replica: dict[str, int] = {}

    def put(self, key: str, value: int) -> None:
        self.replica[key] = self.primary[key] = value

    def get(self, key: str) -> int | None:
        return self.primary.get(key)

    def promote_replica(self) -> None:
        self.primary = dict(self.replica)


def work(client: causet.Client, store: Store, values: range) -> None:
    for value in values:
        with client.call("get", "x") as call:
            call.ok(store.get("x"))
        with client.call("put", "x", value) as call:
            store.put("x", value)
            call.ok()


recorder, store = causet.Recorder(), Store()
ann = recorder.client("ann")

work(ann, store, range(10))
with recorder.fault("kill the primary"):
    store.promote_replica()
    work(ann, store, range(10, 20))
work(ann, store, range(20, 30))

recorder.assert_holds(path="histories/kv.jsonl")
