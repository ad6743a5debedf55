import asyncio
import random

import causet


async def network() -> None:  # Other clients run meanwhile.
    for _ in range(random.randrange(8)):
        await asyncio.sleep(0)


class Store:
    def __init__(self) -> None:
        self.database: dict[str, int] = {}
        self.cache: dict[str, int | None] = {}

    async def put(self, key: str, value: int) -> None:
        await network()
        self.database[key] = value
        self.cache.pop(key, None)

    async def get(self, key: str) -> int | None:
        if key not in self.cache:
            value = self.database.get(key)
            await network()
            self.cache[key] = value
        return self.cache[key]


async def work(client: causet.Client, store: Store, values: range) -> None:
    for value in values:
        await network()
        if random.random() < 0.3:
            with client.call("put", "x", value) as call:
                await store.put("x", value)
                call.ok()
        else:
            with client.call("get", "x") as call:
                call.ok(await store.get("x"))


async def test_store() -> None:
    random.seed(1)
    recorder, store = causet.Recorder(), Store()
    await asyncio.gather(*(work(recorder.client(f"c{n}"), store, range(n, 300, 3)) for n in range(3)))
    recorder.assert_holds(model="kv", path="history.jsonl")
    print("passed")


asyncio.run(test_store())
