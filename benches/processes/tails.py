"""Which histories with log-normal latencies, coarse clocks, repeated values and timeouts `causet check` decides in 3 s.

The parts, for `--only`, are `shapes`, `timeouts`, `clock`, `growth` and `hard`."""

import heapq
import json
import random
import sys
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from harness import Bench, Run, bench, measure, parser

Row = dict[str, Any]
COLLECTIONS = {"fifo-queue": ("enqueue", "dequeue"), "stack": ("push", "pop")}
INITIAL: Row = {"register": None, "cas-register": None, "kv": "", "counter": 0, "fifo-queue": [], "stack": []}
MEDIAN_LATENCY = 1000
LIMIT_SECONDS = 3
VERDICTS: dict[int | None, str] = {0: "holds", 1: "violated"}


@dataclass(frozen=True)
class Tails:
    model: str
    operations: int = 5000
    clients: int = 30
    # 0: all differ.
    values: int = 0
    # The resolution of the clock.
    tick: int = 1
    # In percent. Half of them take effect.
    timeouts: int = 0
    # After three quarters, the object loses its latest changes. With repeated values, that may still be linearizable.
    failover: bool = False

    def lines(self, seed: int) -> Iterator[str]:
        rng = random.Random(seed)
        calls = list(self.calls(rng))
        state = saved = INITIAL.get(self.model, [])
        failure = self.operations * 3 // 4
        for number, (_, row) in enumerate(sorted(calls, key=lambda call: call[0])):
            if number == failure - 20 * self.clients:
                saved = state
            if self.failover and number == failure:
                state = saved

            row["f"], row["input"], output, after = self.serve(rng, number, state)
            if self.model == "kv":
                row["key"] = "k"
            if row["status"] == "ok":
                row["output"], state = output, after
            elif rng.random() < 0.5 or not number:
                state = after
        return (json.dumps(row, separators=(",", ":")) for _, row in calls)

    def calls(self, rng: random.Random) -> Iterator[tuple[float, Row]]:
        """Each call, with the moment at which it takes effect."""
        free = [(client, client) for client in range(self.clients)]
        for _ in range(self.operations):
            call, client = heapq.heappop(free)
            took = 2 + int(MEDIAN_LATENCY * rng.lognormvariate(0, 1))
            is_lost = rng.random() * 100 < self.timeouts
            row: Row = {"process": client, "call": call // self.tick, "status": "info" if is_lost else "ok"}
            if not is_lost:
                row["return"] = (call + took) // self.tick
            yield call + rng.random() * took, row
            heapq.heappush(free, (call + took + 1 + rng.randrange(100), client + self.clients * is_lost))

    def serve(self, rng: random.Random, number: int, state: Any) -> tuple[str, Any, Any, Any]:
        """A random operation: its function, input and output, and the next state."""
        choice, value = rng.random(), rng.randrange(self.values) if self.values else number
        if self.model in COLLECTIONS:
            insert, remove = COLLECTIONS[self.model]
            if choice < 0.5:
                return insert, value, None, [value, *state] if self.model == "stack" else [*state, value]
            return remove, None, state[0] if state else None, state[1:]
        if number and choice < (0.05 if self.model == "set" else 0.4):
            return "get" if self.model == "kv" else "read", None, state, state
        if self.model == "set":
            if choice < 0.55:
                return "add", value, None, sorted({*state, value})
            return "remove", value, None, sorted({*state} - {value})
        if self.model == "counter":
            amount = rng.randint(1, self.values or 1)
            return "add", amount, None, state + amount
        if self.model == "kv":
            text = f"{value};"
            return ("put", text, None, text) if choice > 0.95 or not number else ("append", text, None, state + text)
        if self.model == "cas-register" and choice > 0.7:
            if self.values:
                old = rng.randrange(self.values)
            else:
                old = state if rng.random() < 0.5 else max(0, number - rng.randrange(1, 9))
            return "cas", [old, value], old == state, value if old == state else state
        return "write", value, None, value


EXACT = [Tails(model) for model in INITIAL]
COARSE = [Tails(model, tick=MEDIAN_LATENCY) for model in INITIAL]
REPEATED = [Tails("register", values=100), Tails("cas-register", values=100), Tails("set", values=20)]
SHAPES = [replace(shape, failover=failover) for shape in EXACT + COARSE + REPEATED for failover in (False, True)]
HARD = [
    *(Tails("cas-register", values=5, tick=MEDIAN_LATENCY, timeouts=timeouts) for timeouts in (0, 2)),
    *(Tails(model, values=5, tick=MEDIAN_LATENCY) for model in ("counter", "kv", "fifo-queue", "stack")),
    *(replace(shape, clients=100, tick=MEDIAN_LATENCY) for shape in COARSE + REPEATED),
]


def check(setup: Bench, shape: Tails) -> Run:
    run = measure(setup.causet("check", setup.file(shape), "--model", shape.model), LIMIT_SECONDS, setup.scratch)
    if run.code == 1 and not shape.failover:
        sys.exit(f"{run.command}: a valid history is violated")
    return run


def count_decided(setup: Bench, shapes: list[Tails]) -> None:
    decided = 0
    for shape in shapes:
        run = check(setup, shape)
        decided += run.code in VERDICTS
        print(f"{shape}: {VERDICTS.get(run.code, 'undecided')}, {run.cpu:.2f} s, {run.peak_bytes >> 20} MiB")
    print(f"decided: {decided} of {len(shapes)}", flush=True)


def compare(setup: Bench, base: Tails, other: Tails) -> None:
    first, second = (min((check(setup, it) for _ in range(3)), key=lambda run: run.cpu) for it in (base, other))
    ratio = f"{second.cpu / first.cpu:.1f} times as long" if first.code == second.code == 0 else "undecided"
    print(f"{other}: {ratio}, {second.cpu:.2f} s, {second.peak_bytes >> 20} MiB", flush=True)


def main() -> None:
    arguments = parser(__doc__).parse_args()
    with bench(arguments) as setup:
        if arguments.only in "shapes":
            count_decided(setup, SHAPES)
        if arguments.only in "timeouts":
            count_decided(setup, [replace(shape, timeouts=2) for shape in SHAPES])
        if arguments.only in "clock":
            for exact in Tails("register"), Tails("register", operations=50_000):
                compare(setup, exact, replace(exact, tick=MEDIAN_LATENCY))
        if arguments.only in "growth":
            for shape in COARSE + REPEATED:
                compare(setup, shape, replace(shape, operations=10 * shape.operations))
        if arguments.only in "hard":
            count_decided(setup, HARD)


if __name__ == "__main__":
    main()
