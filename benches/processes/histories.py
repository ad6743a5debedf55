"""Seeded histories: clients take turns at random on an object that is linearizable, and a flaw is added on request."""

import json
import random
from collections import deque
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any, Literal

Operation = dict[str, Any]
# The function and input of the operation with this number; and what an operation returns when it takes effect.
Object = tuple[Callable[[int], Operation], Callable[[Operation], Any]]

# A list is replaced by a new key after this many transactions on it, so that reads do not grow with the history.
LIST_LIFE = 16


@dataclass(frozen=True)
class History:
    model: Literal["kv", "cas-register", "counter", "bank", "fifo-queue", "stack", "multi-register", "list-append"]
    operations: int
    clients: int = 10
    keys: int = 10
    # A transaction that only reads misses up to this many commits. That is serializable, but not in real time.
    lag: int = 0
    # How many different values are written; 0: each write has its own.
    values: int = 0
    # The percentage of operations that time out.
    lost: int = 0
    flaw: Literal["", "stale", "old", "own", "all", "swap", "fractured", "twice"] = ""

    def lines(self, seed: int) -> Iterator[str]:
        rng = random.Random(seed)
        make = OBJECTS.get(self.model, database)
        rows = interleave(self, make(self, rng), rng)
        if self.flaw:
            FLAWS[self.flaw](self, rows)
        encode = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode
        return map(encode, rows)


@dataclass(frozen=True)
class InEdn(History):
    """Transactions without timeouts, as Jepsen writes them."""

    def lines(self, seed: int) -> Iterator[str]:
        rows = [json.loads(line) for line in super().lines(seed)]
        calls = [(row["call"], "invoke", row["process"], row["input"]) for row in rows]
        returns = [(row["return"], "ok", row["process"], row["output"]) for row in rows]
        for index, (time, kind, process, steps) in enumerate(sorted(calls + returns)):
            fields = f":index {index}, :time {time}, :type :{kind}, :process {process.removeprefix('c')}"
            yield f"{{{fields}, :f :txn, :value {edn(steps)}}}"


def edn(item: Any) -> str:
    if isinstance(item, list):
        return f"[{' '.join(map(edn, item))}]"
    if isinstance(item, str):
        return f":{item}"
    return "nil" if item is None else str(item)


def value(shape: History, rng: random.Random, number: int) -> int:
    return rng.randrange(shape.values) if shape.values else number


def store(shape: History, rng: random.Random) -> Object:
    state: dict[str, int] = {}

    def invoke(number: int) -> Operation:
        key = f"k{int(rng.random() * shape.keys)}"
        if rng.random() < 0.5:
            return {"f": "put", "key": key, "input": value(shape, rng, number)}
        return {"f": "get", "key": key}

    def apply(row: Operation) -> int | None:
        if row["f"] == "get":
            return state.get(row["key"])
        state[row["key"]] = row["input"]
        return None

    return invoke, apply


def register(shape: History, rng: random.Random) -> Object:
    """A `cas` expects the value at its call, and returns false if that has changed."""
    state: int | None = None

    def invoke(number: int) -> Operation:
        new = value(shape, rng, number)
        choices: list[Operation] = [{"f": "read"}, {"f": "write", "input": new}, {"f": "cas", "input": [state, new]}]
        return rng.choice(choices)

    def apply(row: Operation) -> int | None:
        nonlocal state
        if row["f"] == "read":
            return state
        if row["f"] == "write":
            state = row["input"]
            return None
        is_swapped: bool = state == row["input"][0]
        state = row["input"][1] if is_swapped else state
        return is_swapped

    return invoke, apply


def counter(_shape: History, rng: random.Random) -> Object:
    total = 0

    def invoke(_number: int) -> Operation:
        return {"f": "add", "input": rng.randint(1, 5)} if rng.random() < 0.5 else {"f": "read"}

    def apply(row: Operation) -> int | None:
        nonlocal total
        total += row.get("input", 0)
        return total if row["f"] == "read" else None

    return invoke, apply


def bank(shape: History, rng: random.Random) -> Object:
    """Each key is an account that starts at 0."""
    balances = [0] * shape.keys

    def invoke(_number: int) -> Operation:
        source, target = rng.sample(range(shape.keys), 2)
        transfer = {"from": source, "to": target, "amount": rng.randint(1, 5)}
        return {"f": "transfer", "input": transfer} if rng.random() < 0.5 else {"f": "read"}

    def apply(row: Operation) -> list[int] | None:
        if row["f"] == "read":
            return list(balances)
        balances[row["input"]["from"]] -= row["input"]["amount"]
        balances[row["input"]["to"]] += row["input"]["amount"]
        return None

    return invoke, apply


def container(shape: History, rng: random.Random) -> Object:
    items: deque[int] = deque()
    put, take, remove = ("push", "pop", items.pop) if shape.model == "stack" else ("enqueue", "dequeue", items.popleft)

    def invoke(number: int) -> Operation:
        return {"f": put, "input": value(shape, rng, number)} if rng.random() < 0.5 else {"f": take}

    def apply(row: Operation) -> int | None:
        if row["f"] == take:
            return remove() if items else None
        items.append(row["input"])
        return None

    return invoke, apply


OBJECTS = {
    "kv": store,
    "cas-register": register,
    "counter": counter,
    "bank": bank,
    "fifo-queue": container,
    "stack": container,
}


def write(shape: History) -> str:
    return "append" if shape.model == "list-append" else "w"


def database(shape: History, rng: random.Random) -> Object:
    state: dict[int, Any] = {}
    lists = shape.model == "list-append"
    snapshots: deque[dict[int, Any]] = deque(maxlen=shape.lag)

    def invoke(number: int) -> Operation:
        first = number * 3 // (shape.keys * LIST_LIFE) * shape.keys if lists else 0
        keys = rng.sample(range(first, first + shape.keys), 3)
        steps = [[write(shape), k, value(shape, rng, number)] if rng.random() < 0.5 else ["r", k, None] for k in keys]
        return {"f": "txn", "input": steps}

    def apply(row: Operation) -> list[Any]:
        if shape.lag:
            snapshots.append(dict(state))
            if all(f == "r" for f, _, _ in row["input"]):
                snapshot = rng.choice(snapshots)
                return [["r", key, snapshot.get(key)] for _, key, _ in row["input"]]
        for f, key, written in row["input"]:
            if f != "r":
                state[key] = [*state.get(key, []), written] if lists else written
        return [[f, key, state.get(key) if f == "r" else written] for f, key, written in row["input"]]

    return invoke, apply


def interleave(shape: History, target: Object, rng: random.Random) -> list[Operation]:
    """Each turn of a client is a call, its effect, or its return. A client that timed out gets a new name."""
    invoke, apply = target
    rows: list[Operation] = []
    names = [f"c{client}" for client in range(shape.clients)]
    running: dict[int, Operation] = {}
    now = 0
    while running or len(rows) < shape.operations:
        now += 1
        client = int(rng.random() * shape.clients)
        row = running.get(client)
        if row is None:
            if len(rows) < shape.operations:
                row = running[client] = invoke(len(rows))
                row["process"], row["call"] = names[client], now
                rows.append(row)
        elif "output" in row:
            row["return"], row["status"] = now, "ok"
            del running[client]
        elif shape.lost and rng.random() * 100 < shape.lost:
            if rng.random() < 0.5:
                apply(row)
            row["status"], names[client] = "info", f"c{client}-{now}"
            del running[client]
        else:
            row["output"] = apply(row)
    return rows


def late_reads(rows: list[Operation]) -> list[Operation]:
    return [row for row in rows[len(rows) * 3 // 4 :] if row.get("output") is not None]


def stale(_shape: History, rows: list[Operation]) -> None:
    """A read returns a value that was replaced before it began. With distinct values, that is not linearizable."""
    for read in late_reads(rows):
        before, found = read["call"], 0
        for row in reversed(rows):
            if row["f"] == "put" and row["key"] == read["key"] and row.get("return", before) < before:
                before, found = row["call"], found + 1
                if found == 2:
                    read["output"] = row["input"]
                    return
    raise ValueError("the history is too short for a stale read")


def old(_shape: History, rows: list[Operation]) -> None:
    """A read of a single object returns what a read in the middle of the history did."""
    earlier = next(row for row in rows[len(rows) // 2 :] if row["f"] == "read" and row.get("output") is not None)
    next(row for row in late_reads(rows) if row["f"] == "read")["output"] = earlier["output"]


def swap(_shape: History, rows: list[Operation]) -> None:
    """Two distant removals exchange their results. With repeated values or many clients, another order may fit."""
    first, *others = late_reads(rows)
    second = next(row for row in others[15:] if row["output"] != first["output"])
    first["output"], second["output"] = second["output"], first["output"]


def append(rows: list[Operation], more: list[Operation]) -> None:
    """Lets one client make these operations after all others."""
    end: int = max(row["return" if "return" in row else "call"] for row in rows)
    for i, row in enumerate(more):
        rows.append({**row, "process": "last", "call": end + 2 * i + 1, "return": end + 2 * i + 2, "status": "ok"})


def own(shape: History, rows: list[Operation]) -> None:
    """A client reads a value that it has replaced itself, which is not even causal: in one key, or in all."""
    steps: list[Operation] = [{"f": "put", "input": -1}, {"f": "put", "input": -2}, {"f": "get", "output": -1}]
    keys = range(shape.keys) if shape.flaw == "all" else [shape.keys - 1]
    append(rows, [{**step, "key": f"k{key}"} for key in keys for step in steps])


def fractured(shape: History, rows: list[Operation]) -> None:
    """A transaction sees only one of the two writes of another one."""
    writes = [[write(shape), -1, 1], [write(shape), -2, 1]]
    seen = [["r", -1, [1] if shape.model == "list-append" else 1], ["r", -2, None]]
    asked = [["r", -1, None], ["r", -2, None]]
    append(rows, [{"f": "txn", "input": writes, "output": writes}, {"f": "txn", "input": asked, "output": seen}])


def twice(shape: History, rows: list[Operation]) -> None:
    """Two transactions write the same value, which nobody reads. The history remains valid."""
    writes = [[write(shape), 0, -1]]
    append(rows, 2 * [{"f": "txn", "input": writes, "output": writes}])


FLAWS = {"stale": stale, "old": old, "own": own, "all": own, "swap": swap, "fractured": fractured, "twice": twice}
