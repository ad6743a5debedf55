"""Time and memory of `causet check` for generated histories of collections and registers in which operations time out.

Half of the timed-out operations take effect: at once, or up to `late` turns later. Their client gets a new name.
`burst` puts the timeouts into a tenth of the run, as a nemesis does. `bad` makes one late result stale, or returns an
element twice."""

import heapq
import json
import random
import sys
from collections import deque
from multiprocessing import Process
from pathlib import Path
from typing import Any

from harness import bench, measure, parser

Row = dict[str, Any]
COLLECTIONS = {
    "unordered-queue": ("enqueue", "dequeue"),
    "stack": ("push", "pop"),
    "priority-queue": ("insert", "delete-min"),
}


class Object:
    def __init__(self, model: str, rng: random.Random, values: int) -> None:
        self.model, self.rng, self.values = model, rng, values
        self.value: Any = None
        self.items: deque[int] = deque()
        self.list: list[int] = []
        self.members: set[int] = set()

    def invoke(self, number: int) -> Row:
        rng, model, x = self.rng, self.model, self.rng.random()
        new = rng.randrange(self.values) if self.values else number
        is_put = x < 0.5
        if model in COLLECTIONS:
            new = rng.randrange(10**9) if model == "priority-queue" and not self.values else new
            return {"f": COLLECTIONS[model][0], "input": new} if is_put else {"f": COLLECTIONS[model][1]}
        if model == "cas-register":
            old = rng.randrange(self.values) if self.values else self.value
            choices: list[Row] = [{"f": "read"}, {"f": "write", "input": new}, {"f": "cas", "input": [old, new]}]
            return choices[int(x * 3)]
        if model == "set":
            return {"f": "read"} if x < 0.02 else {"f": rng.choice(["add", "remove", "contains"]), "input": new}
        return {"f": "append", "input": new} if is_put else {"f": "read", "input": max(0, len(self.list) - 5)}

    def apply(self, row: Row) -> tuple[str, Any]:
        model, f = self.model, row["f"]
        given: Any = row.get("input")
        if model in COLLECTIONS:
            if model == "priority-queue":
                if given is not None:
                    heapq.heappush(self.list, given)
                return "ok", heapq.heappop(self.list) if given is None and self.list else None
            if given is not None:
                self.items.append(given)
            elif self.items:
                if model == "unordered-queue":
                    self.items.rotate(-self.rng.randrange(3))
                return "ok", self.items.pop() if model == "stack" else self.items.popleft()
            return "ok", None
        if model == "set":
            if f == "read":
                return "ok", sorted(self.members)
            had = given in self.members
            if f != "contains":
                (self.members.add if f == "add" else self.members.discard)(given)
            return "ok", had != (f == "add")
        if model == "append-log":
            if f == "read":
                return "ok", [[i, self.list[i]] for i in range(given, len(self.list))]
            self.list.append(given)
            return "ok", len(self.list) - 1
        if f == "read":
            return "ok", self.value
        if f == "cas":
            if self.value != row["input"][0]:
                return "fail", None
            self.value = row["input"][1]
            return "ok", True
        self.value = given
        return "ok", None


def history(
    model: str,
    n: int,
    clients: int,
    lost: float,
    seed: int,
    values: int = 0,
    bad: int = 0,
    burst: int = 0,
    late: int = 0,
) -> list[Row]:
    rng = random.Random(seed)
    target = Object(model, rng, values)
    rows: list[Row] = []
    running: dict[int, Row] = {}
    delayed: dict[int, Row] = {}
    names, now = list(range(clients)), 0
    while running or len(rows) < n:
        now += 1
        if now in delayed:
            target.apply(delayed.pop(now))
        client = rng.randrange(clients)
        row = running.get(client)
        chance = lost * 10 * (len(rows) * 50 // n % 10 == 5) if burst else lost
        if row is None:
            if len(rows) < n:
                row = running[client] = target.invoke(len(rows))
                row["process"], row["call"] = f"c{names[client]}", now
                rows.append(row)
        elif "status" in row:
            running.pop(client)["return"] = now
        elif rng.random() * 100 < chance:
            if rng.random() < 0.5:
                delayed[now + 1 + rng.randrange(late + 1)] = row
            running.pop(client)["status"] = "info"
            names[client] += clients
        else:
            row["status"], output = target.apply(row)
            if output is not None:
                row["output"] = output
    if bad:
        seen = [row for row in rows if "output" in row and row["f"] in ("read", "dequeue", "pop", "delete-min")]
        victim = len(seen) * 3 // 4
        old = next(r for r in reversed(seen[: max(1, victim - 10 * clients)]) if r["output"] != seen[victim]["output"])
        seen[victim]["output"] = old["output"]
    return rows


# The model, the operations, the clients and the percentage of timeouts; further options.
ROWS: list[tuple[tuple[str, int, int, float], dict[str, int]]] = [
    (("append-log", 100_000, 10, 5), {"late": 200}),
    (("append-log", 10_000, 10, 5), {"bad": 1}),
    (("unordered-queue", 100_000, 10, 10), {}),
    *(((model, 10_000, 10, 10), {"bad": bad}) for model in ("stack", "priority-queue") for bad in (0, 1)),
    (("set", 10_000, 10, 1), {"values": 100}),
    (("cas-register", 100_000, 30, 5), {"values": 5, "burst": 1, "late": 200}),
]
LIMIT_SECONDS = 30


def write(path: Path, shape: tuple[str, int, int, float], seed: int, options: dict[str, Any]) -> None:
    path.write_text("".join(json.dumps(row, separators=(",", ":")) + "\n" for row in history(*shape, seed, **options)))


def main() -> None:
    arguments = parser(__doc__).parse_args()
    with bench(arguments) as setup:
        for shape, options in (row for row in ROWS if arguments.only in row[0][0]):
            path = setup.scratch / "history.jsonl"
            # A child's peak memory starts at that of its parent, so this process has to stay small.
            child = Process(target=write, args=(path, shape, arguments.seed, options))
            child.start()
            child.join()
            run = measure(setup.causet("check", path, "--model", shape[0]), LIMIT_SECONDS, setup.scratch)
            verdict = "holds" if run.code == 0 else "violated" if run.code == 1 else "undecided"
            print(f"{shape} {options}: {verdict}, {run.cpu:.2f} s, {run.peak_bytes >> 20} MiB", flush=True)
            if verdict == "violated" and not options.get("bad"):
                sys.exit(f"{run.command}: a valid history is violated")


if __name__ == "__main__":
    main()
