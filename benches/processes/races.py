"""CPU time and memory of `causet races`: beside `causet analyze`, and with ten times the requests on one hot row."""

import json
import random
import sys
from collections.abc import Iterator
from pathlib import Path

from harness import Bench, Run, bench, measure, parser

EPOCH_NS = 1_700_000_000_000_000_000
CPU_LIMIT_SECONDS = 600
STATEMENTS = (
    "SELECT id, name FROM users WHERE id = %(user)s",
    "SELECT id, balance FROM accounts WHERE id = %(account)s",
    "UPDATE accounts SET balance = %(amount)s WHERE id = %(account)s",
    "INSERT INTO ledger (account_id, amount) VALUES (%(account)s, %(amount)s)",
)
SPANS_PER_REQUEST = len(STATEMENTS) + 1


def attributes(pairs: dict[str, str]) -> list[object]:
    return [{"key": key, "value": {"stringValue": value}} for key, value in pairs.items()]


def deposit(number: int, start_ns: int, account: int, chance: random.Random) -> Iterator[object]:
    """The spans of one request, which takes about 5 ms."""
    trace = {"traceId": f"{number:032x}"}
    root = f"{number * SPANS_PER_REQUEST:016x}"
    parameters = repr({"user": chance.randrange(100_000), "account": account, "amount": chance.randrange(10_000)})

    now = start_ns
    for at, text in enumerate(STATEMENTS, start=1):
        begin = now + chance.randrange(500_000)
        now = begin + chance.randrange(500_000, 1_500_000)
        pairs = {"db.system": "postgresql", "db.statement": text, "db.statement.parameters": parameters}
        ids = {**trace, "spanId": f"{number * SPANS_PER_REQUEST + at:016x}", "parentSpanId": root}
        times = {"startTimeUnixNano": begin, "endTimeUnixNano": now}
        yield {**ids, **times, "name": text.split()[0], "kind": 3, "attributes": attributes(pairs)}

    times = {"startTimeUnixNano": start_ns, "endTimeUnixNano": now}
    yield {**trace, **times, "spanId": root, "name": "POST /deposit", "kind": 2}


def traces(setup: Bench, requests: int, accounts: int, period_ns: int) -> Path:
    path = setup.cache / f"deposits-{requests}-{accounts}-{period_ns}-{setup.seed}.jsonl"
    chance = random.Random(setup.seed)
    resource = {"attributes": attributes({"service.name": "bank"})}

    with path.open("w") as file:
        for first in range(0, requests, 100):
            spans: list[object] = []
            for number in range(first, min(first + 100, requests)):
                start_ns = EPOCH_NS + number * period_ns // requests + chance.randrange(1_000)
                spans += deposit(number + 1, start_ns, chance.randrange(accounts), chance)
            print(json.dumps({"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": spans}]}]}), file=file)
    return path


def run(setup: Bench, verb: str, path: Path) -> Run:
    result = measure(setup.causet(verb, path, "--no-config", "--exit-zero"), CPU_LIMIT_SECONDS, setup.scratch)
    if result.code != 0:
        sys.exit(f"{result.command}: exit code {result.code}\n{result.errors}")
    return result


def compare(name: str, base: Run, measured: Run) -> None:
    figures = [f"{each.cpu:.2f} s, {each.peak_bytes / 1e6:.0f} MB" for each in (measured, base)]
    print(f"{name}: {measured.cpu / base.cpu:.2f} times ({' against '.join(figures)})", flush=True)


def main() -> None:
    arguments = parser(__doc__)
    arguments.add_argument("--spans", type=int, default=1_000_000)
    options = arguments.parse_args()
    requests = options.spans // SPANS_PER_REQUEST

    with bench(options) as setup:
        if options.only in "beside analyze":
            path = traces(setup, requests, 1_000, requests * 500_000)
            compare("beside analyze", run(setup, "analyze", path), run(setup, "races", path))

        if options.only in "hot row":
            # In the same period, so that ten times as many requests overlap.
            few, many = (traces(setup, count, 1, requests * 5_000) for count in (requests // 20, requests // 2))
            compare("hot row, ten times the requests", run(setup, "races", few), run(setup, "races", many))


if __name__ == "__main__":
    main()
