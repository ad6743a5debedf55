"""`instrument_databases()` on a real PostgreSQL. `tests/races/run.sh drivers` starts one, and runs these tests."""

import json
import subprocess
import sys
from collections import defaultdict
from functools import cache
from pathlib import Path
from typing import Any

import pytest

TRANSACTION = "causet.db.transaction"
both_drivers = pytest.mark.parametrize("driver", ["psycopg", "psycopg2"])


@cache
def outcomes(when: str) -> Any:
    return json.loads(subprocess.check_output([sys.executable, Path(__file__).with_name("driver_cases.py"), when]))


def values(case: str, attribute: str) -> list[Any]:
    return [span.get(attribute) for span in outcomes("last")[case]["spans"]]


def transactions(case: str, when: str = "last") -> list[str]:
    """The first words of each transaction's statements. Those that failed end with "!"."""
    verbs = defaultdict(list)
    for span in outcomes(when)[case]["spans"]:
        verbs[span.get(TRANSACTION)].append(span["db.statement"].partition(" ")[0] + ("" if span["ok"] else "!"))
    return [" ".join(each) for each in verbs.values()]


@pytest.mark.parametrize("when", ["first", "last"])
def test_the_application_gets_what_it_got(when: str) -> None:
    for case, stock in outcomes("never").items():
        assert outcomes(when)[case]["seen"] == stock["seen"], case


def test_the_order_and_number_of_calls_do_not_matter() -> None:
    for case in outcomes("last"):
        assert transactions(case, "first") == transactions(case, "last"), case


@both_drivers
def test_counts_and_ids(driver: str) -> None:
    case = f"{driver} results"
    attributes = ["db.response.returned_rows", "causet.db.id_column", "causet.db.ids"]
    assert list(zip(*(values(case, attribute) for attribute in attributes), strict=True)) == [
        (3, "id", ["1", "2", "3"]),
        (1, "accounts_id", ["é"]),
        (1, "id", ["2"]),
        (1, None, None),
        (0, "id", []),
        (1, "id", []),
        (1, "id", ["\\x61"]),
        (100, "id", [str(n) for n in range(1, 101)]),
        (101, None, None),
        (1, "id", ["7"]),
        (0, None, None),
        (None, None, None),
        (None, None, None),
        (2, None, None),
    ]
    assert set(values(case, TRANSACTION)) == {"autocommit"}


@both_drivers
def test_each_transaction_has_its_end(driver: str) -> None:
    case = f"{driver} endings"
    assert transactions(case) == ["SELECT ROLLBACK", "SELECT! ROLLBACK", "INSERT COMMIT!", "SELECT COMMIT"]
    assert values(case, "db.response.status_code")[5] == "23505"
    assert set(values(case, "db.system")) == {"postgresql"}
    assert set(values(case, "net.peer.name")) == {"127.0.0.1"}
    assert transactions(f"{driver} closing") == ["SELECT ROLLBACK"]
    assert transactions(f"{driver} unsampled") == []


@both_drivers
def test_isolation_is_recorded_only_if_it_is_known(driver: str) -> None:
    levels = values(f"{driver} isolation", "causet.db.isolation")
    assert levels == [None, None, "serializable", "serializable", "repeatable read", "repeatable read"]


@both_drivers
def test_spans_and_server_agree_on_the_committed_transactions(driver: str) -> None:
    outcome = outcomes("last")[f"{driver} random_program"]
    pending: dict[str, list[int]] = defaultdict(list)
    committed = []
    for span in outcome["spans"]:
        transaction = span[TRANSACTION]
        pending[transaction] += map(int, span.get("causet.db.ids", []))
        if transaction == "autocommit" or span["db.statement"].startswith(("COMMIT", "ROLLBACK")):
            ids = pending.pop(transaction)
            if ids and span["db.statement"] != "ROLLBACK" and not span.get("causet.db.rolled_back"):
                committed.append(ids)

    assert not pending
    assert len(committed) > 50
    assert committed == outcome["seen"][-1]


def test_factories_of_psycopg2() -> None:
    assert values("psycopg2 factories", "causet.db.ids") == [["1", "2", "3"]] * 4 + [None]


def test_transaction_blocks() -> None:
    nested = "SAVEPOINT SELECT RELEASE SAVEPOINT SELECT! ROLLBACK RELEASE COMMIT"
    assert transactions("psycopg blocks") == [nested, "SELECT ROLLBACK"]
    assert values("psycopg blocks", "db.statement")[5] == 'ROLLBACK TO "_pg3_2"'
    assert values("psycopg blocks", "causet.db.ids")[1] == ["1", "2", "3"]


def test_nothing_is_claimed_in_pipeline_mode() -> None:
    assert values("psycopg pipeline", TRANSACTION) == [None]


def test_tasks_share_a_connection() -> None:
    assert transactions("psycopg tasks") == ["SELECT SELECT COMMIT", "SELECT SELECT ROLLBACK", "INSERT COMMIT"]
    assert values("psycopg tasks", "causet.db.ids")[:2] == [["1"], ["2"]]
