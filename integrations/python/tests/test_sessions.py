"""A client stays one session after a timeout: what that means for session guarantees and for locks."""

import itertools
import random
from dataclasses import dataclass
from pathlib import Path

import pytest

import causet

SESSION_GUARANTEES = ["read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"]
PROPERTIES = [*SESSION_GUARANTEES, "pram", "causal", "sequential"]


@dataclass(frozen=True)
class Operation:
    client: str
    function: str
    key: str | None = None
    value: int | None = None
    timed_out: bool = False


def record(recorder: causet.Recorder, operations: list[Operation]) -> causet.Recorder:
    """Records the operations serially. The function `reconnect` begins a new session."""
    for operation in operations:
        client = recorder.client(operation.client)
        if operation.function == "reconnect":
            client.new_session()
            continue

        is_read = operation.function == "get"
        with client.call(operation.function, operation.key, None if is_read else operation.value) as call:
            if operation.timed_out:
                call.unknown()
            else:
                call.ok(operation.value if is_read else None)
    return recorder


def parse(script: str) -> list[Operation]:
    """Reads operations such as `ann put x 1`, separated by commas. One that ends with `?` timed out."""
    operations = []
    for text in script.split(","):
        client, function, *arguments = text.removesuffix("?").split()
        key = arguments[0] if arguments else None
        value = int(arguments[1]) if len(arguments) == 2 else None
        operations.append(Operation(client, function, key, value, text.endswith("?")))
    return operations


def verdicts(operations: list[Operation], properties: list[str]) -> dict[str, str]:
    report = record(causet.Recorder(), operations).check(model="kv", property=properties)
    return {result.property: result.verdict for result in report.results}


# Each history violates its guarantee only if ann is the same session before and after the gap.
ACROSS_A_GAP = {
    "read-your-writes": "ann put x 1, ann put x 2, ann get x 2, {gap}, ann get x 1",
    "monotonic-reads": "bob put x 1, bob put x 2, ann get x 1, ann get x 2, {gap}, ann get x 1",
    "monotonic-writes": "ann put x 1, {gap}, ann put y 2, bob get y 2, bob get x",
    "writes-follow-reads": "cid put x 1, ann get x 1, {gap}, ann put y 2, bob get y 2, bob get x",
}


@pytest.mark.parametrize("guarantee", SESSION_GUARANTEES)
@pytest.mark.parametrize("timeout", ["ann get x?", "ann put x 9?", "ann put z 9?, ann get z?"])
def test_only_a_new_session_is_free_of_the_guarantees_of_the_old_one(guarantee: str, timeout: str) -> None:
    properties = [guarantee, "causal", "sequential"]
    same_session = parse(ACROSS_A_GAP[guarantee].format(gap=timeout))
    assert verdicts(same_session, properties) == dict.fromkeys(properties, "violated")

    new_session = parse(ACROSS_A_GAP[guarantee].format(gap=f"{timeout}, ann reconnect"))
    assert verdicts(new_session, properties) == dict.fromkeys(properties, "holds")


def late_writes(seed: int, count: int) -> list[Operation]:
    """Clients of a correct store, in which a write that timed out lands at any later time, or never."""
    rng = random.Random(seed)
    store: dict[str | None, int | None] = {"x": -1}
    in_flight: list[Operation] = []
    operations = parse("ann put x -1, ann get x -1")
    for value in range(count):
        if in_flight and rng.random() < 0.3:
            landed = in_flight.pop(rng.randrange(len(in_flight)))
            store[landed.key] = landed.value

        client, key, timed_out = rng.choice(["ann", "bob"]), rng.choice("xy"), rng.random() < 0.3
        if rng.random() < 0.6:
            operations.append(Operation(client, "get", key, store.get(key), timed_out))
            continue
        operations.append(Operation(client, "put", key, value, timed_out))
        if timed_out:
            in_flight.append(operations[-1])
        else:
            store[key] = value
    return operations


@pytest.mark.parametrize("seed", range(20))
def test_a_write_that_timed_out_may_land_after_later_ones_of_its_session(seed: int) -> None:
    properties = [*PROPERTIES, "linearizable"]
    assert verdicts(late_writes(seed, 40), properties) == dict.fromkeys(properties, "holds")


@pytest.mark.parametrize("seed", range(20))
@pytest.mark.parametrize("guarantee", SESSION_GUARANTEES)
def test_other_timeouts_hide_no_violation(guarantee: str, seed: int) -> None:
    rng = random.Random(seed)
    operations = parse(ACROSS_A_GAP[guarantee].format(gap="ann get x?"))
    for value in range(10, 16):
        timeout = Operation(rng.choice(["ann", "bob"]), rng.choice(["get", "put"]), rng.choice("xy"), value, True)
        operations.insert(rng.randrange(len(operations)), timeout)
    assert verdicts(operations, [guarantee]) == {guarantee: "violated"}


def is_valid_lock(operations: list[Operation]) -> bool:
    """Tries each place for each call that timed out: anywhere after its call, or nowhere."""
    timeouts = [index for index, operation in enumerate(operations) if operation.timed_out]
    completed = [(index, 0, operation) for index, operation in enumerate(operations) if not operation.timed_out]
    never = len(operations)
    for ranked in itertools.permutations(timeouts):
        for places in itertools.product(*(range(index, never + 1) for index in ranked)):
            landed = [(place, 1, operations[index]) for index, place in zip(ranked, places, strict=True)]
            order = sorted(completed + landed, key=lambda entry: entry[:2])
            if obeys_the_lock([operation for place, _, operation in order if place != never]):
                return True
    return False


def obeys_the_lock(operations: list[Operation]) -> bool:
    holder = None
    for operation in operations:
        if operation.function == "acquire" and holder is None:
            holder = operation.client
        elif operation.function == "release" and holder == operation.client:
            holder = None
        else:
            return False
    return True


def test_locks_with_timeouts_agree_with_the_enumeration(tmp_path: Path) -> None:
    rng = random.Random(1)
    expected = {}
    for number in range(200):
        operations = parse("ann acquire, ann release, bob acquire")
        for timed_out in rng.sample([True, True, False, False], 4):
            client, function = rng.choice(["ann", "bob"]), rng.choice(["acquire", "release"])
            operations.append(Operation(client, function, timed_out=timed_out))
        record(causet.Recorder(), operations).write(tmp_path / f"{number}.jsonl")
        expected[f"{number}.jsonl"] = "holds" if is_valid_lock(operations) else "violated"

    report = causet.check(tmp_path, model="owner-mutex", args=["--no-merge"])
    assert {Path(result.input).name: result.verdict for result in report.results} == expected
    assert set(expected.values()) == {"holds", "violated"}


@pytest.mark.parametrize("model", ["owner-mutex", "reentrant-mutex"])
@pytest.mark.parametrize(
    ("script", "verdict"),
    [
        ("ann acquire?, ann release, bob acquire", "holds"),
        ("ann acquire?, ann acquire, ann release, bob acquire", "holds"),
        ("ann acquire, ann release?, ann release, bob acquire", "holds"),
        ("ann acquire, ann release?, bob acquire, bob release, ann acquire", "holds"),
        ("ann acquire?, bob acquire, ann release", "violated"),
        ("ann acquire, ann release?, bob acquire, ann release", "violated"),
        ("ann acquire, ann acquire?, bob acquire", "violated"),
        ("ann acquire, ann reconnect, ann release", "violated"),
    ],
)
def test_a_lock_belongs_to_the_session(model: str, script: str, verdict: str) -> None:
    assert record(causet.Recorder(), parse(script)).check(model=model).verdict == verdict
