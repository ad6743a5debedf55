"""Checks the spans of stores that were in use, with one kind of gap each, at 5,000 and 50,000 operations.

Exits with 1 if the time grows by more than 20 times, or if a verdict is unsound.
"""

import json
import random
import sys
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from harness import Bench, Run, bench, measure, parser

MOST = 20
SMALL, LARGE = 5_000, 50_000
# Below this many seconds, the start of the process and the clock's resolution would decide the ratio.
LEAST_CPU = 0.05
LIMIT = 20

MODELS = ("kv", "fifo-queue", "set", "counter", "mutex", "multi-register", "list-append")
GAPS = ("violation", "loss", "skew", "killed")

EPOCH, MS = 1_790_000_000 * 10**9, 10**6
CLIENTS, KEYS, BACKLOG = 10, 20, 20
# The operations of a pod before it is replaced, and the elements of a list before its key is.
LIFE, LONGEST_LIST = 50, 24


@dataclass
class Operation:
    f: str
    key: Any = None
    input: Any = None
    output: Any = None
    status: str | None = None
    is_wrong: bool = False


class Store:
    """A correct object that was in use before the recording. If it `errs`, a result is long out of date."""

    def __init__(self, model: str, draw: random.Random) -> None:
        self.model, self.draw = model, draw
        self.versions: dict[int, list[Any]] = {}
        self.queue = deque(range(-BACKLOG, 0))
        self.members = list(range(-BACKLOG, 0))
        self.taken: list[int] = []
        self.total = 1_000
        self.held: set[int] = set()
        self.rows = list(range(KEYS))

    def perform(self, number: int, errs: bool) -> Operation:
        is_write = self.draw.random() < 0.5
        if self.model == "kv":
            return self.on_key(number, is_write, errs)
        if self.model == "fifo-queue":
            return self.on_queue(number, is_write, errs)
        if self.model == "set":
            return self.on_set(number, is_write, errs)
        if self.model == "counter":
            self.total += is_write
            read = Operation("read", output=self.total - 500 * errs, is_wrong=errs)
            return Operation("add", input=1) if is_write else read
        if self.model == "mutex":
            return self.on_lock(errs)
        return self.transaction(number, errs)

    def on_key(self, number: int, is_write: bool, errs: bool) -> Operation:
        key = self.draw.randrange(KEYS)
        versions = self.versions.setdefault(key, [-1])
        if is_write:
            versions.append(number)
            return Operation("put", key, number)
        return Operation("get", key, None, versions[-30 if errs else -1], None, errs)

    def on_queue(self, number: int, is_write: bool, errs: bool) -> Operation:
        if is_write:
            self.queue.append(number)
            return Operation("enqueue", input=number)
        if errs:
            return Operation("dequeue", output=self.taken[-300], is_wrong=True)
        if not self.queue:
            return Operation("dequeue")
        self.taken.append(self.queue.popleft())
        return Operation("dequeue", output=self.taken[-1])

    def on_set(self, number: int, is_write: bool, errs: bool) -> Operation:
        if is_write:
            self.members.append(number)
            return Operation("add", input=number)
        member = self.members[-500] if errs else self.draw.choice(self.members)
        return Operation("contains", None, member, not errs, None, errs)

    def on_lock(self, errs: bool) -> Operation:
        key = self.draw.randrange(KEYS)
        if key not in self.held:
            self.held.add(key)
            return Operation("acquire", key)
        if errs:
            return Operation("acquire", key, is_wrong=True)
        if self.draw.random() < 0.3:
            return Operation("acquire", key, status="fail")
        self.held.remove(key)
        return Operation("release", key)

    def transaction(self, number: int, errs: bool) -> Operation:
        has_lists, steps, is_wrong = self.model == "list-append", [], False
        for place in self.draw.sample(range(KEYS), self.draw.randint(1, 4)):
            row = self.rows[place]
            old = [-1, -2] if row < KEYS else []
            versions = self.versions.setdefault(row, [old if has_lists else -1])
            if self.draw.random() < 0.5:
                is_old = errs and not is_wrong and len(versions) > 20
                is_wrong |= is_old
                steps.append(["r", row, versions[-20 if is_old else -1]])
                continue

            steps.append(["append" if has_lists else "w", row, number])
            versions.append([*versions[-1], number] if has_lists else number)
            if has_lists and len(versions) > LONGEST_LIST:
                self.rows[place] = max(self.rows) + 1
        calls = [[kind, row, None if kind == "r" else value] for kind, row, value in steps]
        return Operation("txn", None, calls, steps, None, is_wrong)


def export(host: str, span: dict[str, Any], fields: dict[str, str]) -> str:
    def attributes(pairs: dict[str, str]) -> list[dict[str, Any]]:
        return [{"key": key, "value": {"stringValue": value}} for key, value in pairs.items()]

    service = "store" if host == "store" else "app"
    resource = attributes({"service.name": service, "service.instance.id": host, "host.name": host})
    spans = [span | {"attributes": attributes(fields)}]
    return json.dumps({"resourceSpans": [{"resource": {"attributes": resource}, "scopeSpans": [{"spans": spans}]}]})


@dataclass(frozen=True)
class Recording:
    """Each client span has a server span, which shows its loss and bounds the skew.

    | gap | what happens |
    |---|---|
    | violation | one late result is wrong |
    | loss | 1 % of the client spans are lost |
    | skew | pods are replaced, their clocks are up to 0.5 ms off, and one late result is wrong |
    | killed | pods are replaced, and half of them lose both spans of their last operation |
    """

    model: str
    gap: str
    operations: int

    def lines(self, seed: int) -> Iterator[str]:
        draw = random.Random(seed)
        store, offsets = Store(self.model, draw), dict[str, int]()
        has_pods, owes_error = self.gap in ("skew", "killed"), self.gap in ("violation", "skew")
        # A pod counts as killed once it has been silent for seconds.
        pace = 5 * MS if self.gap == "killed" else MS // 5

        for number in range(self.operations):
            operation = store.perform(number, owes_error and number > 0.9 * self.operations)
            owes_error &= not operation.is_wrong

            turn, client = divmod(number, CLIENTS)
            host = f"pod-{client}-{turn // LIFE if has_pods else 0}"
            offset = offsets.setdefault(host, draw.randint(-MS // 2, MS // 2) if self.gap == "skew" else 0)
            if self.gap == "killed" and turn % LIFE == LIFE - 1 and draw.random() < 0.5:
                continue

            effect = EPOCH + number * pace
            call, ret = effect - draw.randint(MS // 10, 9 * MS // 10), effect + draw.randint(MS // 10, 9 * MS // 10)
            ids = {"traceId": f"{number + 1:032x}", "spanId": f"{2 * number + 1:016x}"}
            times = {"startTimeUnixNano": str(call + offset), "endTimeUnixNano": str(ret + offset)}
            if self.gap != "loss" or draw.random() >= 0.01:
                yield export(host, ids | times | {"name": operation.f, "kind": 3}, fields(operation))

            below = {"parentSpanId": ids["spanId"], "spanId": f"{2 * number + 2:016x}", "name": "serve", "kind": 2}
            times = {"startTimeUnixNano": str(effect - 5_000), "endTimeUnixNano": str(effect + 5_000)}
            yield export("store", ids | below | times, {})


def fields(operation: Operation) -> dict[str, str]:
    values = {"key": operation.key, "input": operation.input, "output": operation.output}
    texts = {name: json.dumps(value) for name, value in values.items() if value is not None}
    if operation.f == "dequeue":
        texts.setdefault("output", "null")
    texts |= {"f": operation.f} | ({"status": operation.status} if operation.status else {})
    return {f"causet.op.{name}": text for name, text in texts.items()}


def check(setting: Bench, recording: Recording) -> Run:
    command = setting.causet("check", setting.file(recording), "--no-config", "--model", recording.model)
    return measure(command, LIMIT, setting.scratch)


def fault(recording: Recording, run: Run) -> str:
    """A wrong result may be unknown, and so may a correct store whose recording has gaps."""
    if run.code is None:
        return "no result"
    sound = (1, 3) if recording.gap in ("violation", "skew") else (0, 3)
    return "" if run.code in sound else f"exit code {run.code}"


def main() -> None:
    options = parser(__doc__).parse_args()
    recordings = [Recording(model, gap, SMALL) for model in MODELS for gap in GAPS]
    chosen = [recording for recording in recordings if options.only in f"{recording.model}, {recording.gap}"]

    flagged = 0
    print(f"{'':<28} {'ms':>6} {'at 10 N':>7} {'':>7} exit codes")
    with bench(options) as setting:
        for recording in chosen:
            small, large = check(setting, recording), check(setting, replace(recording, operations=LARGE))
            growth = large.cpu / max(small.cpu, LEAST_CPU)
            wrong = fault(recording, small) or fault(recording, large) or ("time" if growth > MOST else "")
            flagged += bool(wrong)

            figures = f"{small.cpu * 1000:>6.0f} {large.cpu * 1000:>7.0f} {growth:>6.1f}x {small.code} {large.code}"
            name = f"{recording.model}, {recording.gap}"
            print(f"{name:<28} {figures}{f'  FLAGGED: {wrong}' if wrong else ''}", flush=True)
    print(f"{flagged} of {len(chosen)} rows are flagged")
    sys.exit(1 if flagged or not chosen else 0)


if __name__ == "__main__":
    main()
