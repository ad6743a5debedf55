"""Compares the verdicts of `causet check` on transactions in spans with an enumeration of all orders from any start.

usage: row_oracle.py CAUSET SEED HISTORIES [--keep DIR]

The rows were in use before the recording began, writes may delete them, and the spans come in any order. Some reads
return an earlier value, null, or a value that nobody wrote. Only a wrong verdict fails the run; an unknown one is
counted.

Writes may also repeat the value that a row began with. But if a read returns a value whose write had already been
called, Causet takes it to be from that write, or else no dirty read could ever be proven. Where only the other
reading is valid, either verdict is right.
"""

import argparse
import itertools
import json
import random
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

EPOCH_MS = 1_790_000_000_000
UNWRITTEN = 999
LEVELS = ("linearizable", "serializable")


class Step(NamedTuple):
    action: str
    key: str
    value: int | None


@dataclass(frozen=True)
class Transaction:
    call_ms: int
    return_ms: int
    steps: list[Step]


def generate(draw: random.Random) -> list[Transaction]:
    versions: dict[str, list[int | None]] = {"x": [draw.choice([None, 100])], "y": [draw.choice([None, 101])]}
    fresh = itertools.count(1)

    def step() -> Step:
        key = draw.choice("xxy")
        if draw.random() < 0.45:
            versions[key].append(draw.choice([None, next(fresh), next(fresh), versions[key][0]]))
            return Step("w", key, versions[key][-1])
        if draw.random() < 0.8:
            return Step("r", key, versions[key][-1])
        return Step("r", key, draw.choice([*versions[key], None, UNWRITTEN]))

    history = []
    for effect_ms in range(200, 200 + 100 * draw.randint(3, 6), 100):
        steps = [step() for _ in range(draw.randint(1, 2))]
        history.append(Transaction(effect_ms - draw.choice([10, 140]), effect_ms + draw.choice([10, 130]), steps))
    draw.shuffle(history)
    return history


def was_written(read: Step, reader: Transaction, history: Sequence[Transaction]) -> bool:
    """Whether another transaction that writes the value had been called when the reader returned."""
    write = read._replace(action="w")
    return any(write in other.steps and other.call_ms <= reader.return_ms for other in history if other is not reader)


def is_legal(order: Sequence[Transaction], *, from_any_start: bool) -> bool:
    """The first read of a row that was not yet written shows its start."""
    rows: dict[str, int | None] = {}
    for transaction in order:
        for step in transaction.steps:
            if step.action == "w":
                rows[step.key] = step.value
            elif step.key in rows:
                if rows[step.key] != step.value:
                    return False
            elif from_any_start or step.value is None or not was_written(step, transaction, order):
                rows[step.key] = step.value
            else:
                return False
    return True


def holds(history: list[Transaction], level: str, *, from_any_start: bool) -> bool:
    for order in itertools.permutations(history):
        inverts_time = any(later.return_ms < earlier.call_ms for earlier, later in itertools.combinations(order, 2))
        if not (level == "linearizable" and inverts_time) and is_legal(order, from_any_start=from_any_start):
            return True
    return False


def right_verdicts(history: list[Transaction], level: str) -> set[str]:
    if holds(history, level, from_any_start=False):
        return {"holds"}
    return {"holds", "violated"} if holds(history, level, from_any_start=True) else {"violated"}


def attributes(texts: dict[str, str]) -> list[object]:
    return [{"key": key, "value": {"stringValue": text}} for key, text in texts.items()]


def as_spans(history: list[Transaction], number: int) -> str:
    spans = []
    for client, transaction in enumerate(history, 1):
        asked = [step._replace(value=None) if step.action == "r" else step for step in transaction.steps]
        fields = {
            "causet.op.f": "txn",
            "causet.op.process": f"c{client}",
            "causet.op.input": json.dumps(asked),
            "causet.op.output": json.dumps(transaction.steps),
        }
        spans.append(
            {
                "traceId": f"{10 * number + client:032x}",
                "spanId": f"{client:016x}",
                "name": "txn",
                "kind": 3,
                "startTimeUnixNano": str((EPOCH_MS + transaction.call_ms) * 10**6),
                "endTimeUnixNano": str((EPOCH_MS + transaction.return_ms) * 10**6),
                "attributes": attributes(fields),
            }
        )
    resource = {"attributes": attributes({"service.name": "app"})}
    return json.dumps({"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": spans}]}]}) + "\n"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("causet")
    parser.add_argument("seed", type=int)
    parser.add_argument("histories", type=int)
    parser.add_argument("--keep", metavar="DIR", type=Path, help="saves the histories with a wrong verdict")
    options = parser.parse_args()

    draw = random.Random(options.seed)
    histories = [generate(draw) for _ in range(options.histories)]
    counts: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as folder:
        for number, history in enumerate(histories):
            Path(folder, f"{number}.jsonl").write_text(as_spans(history, number))

        command = [options.causet, "check", folder, "--no-config", "--no-merge", "--model", "multi-register"]
        command += ["--property", ",".join(LEVELS), "--report", "json"]
        report = json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=False).stdout)

        for result in report["results"]:
            path, level, verdict = Path(result["input"]), result["property"], result["verdict"]
            right = right_verdicts(histories[int(path.stem)], level)
            grade = "unknown" if verdict == "unknown" else "right" if verdict in right else "wrong"
            counts[grade] += 1
            if grade == "wrong":
                print(f"{path.name}: the verdict on {level} is wrong: {verdict}")
                if options.keep:
                    options.keep.mkdir(parents=True, exist_ok=True)
                    shutil.copy(path, options.keep)

    print(f"{counts['right']} verdicts are right, {counts['wrong']} wrong, and {counts['unknown']} unknown")
    return int(counts["wrong"] > 0 or counts.total() != len(LEVELS) * options.histories)


if __name__ == "__main__":
    sys.exit(main())
