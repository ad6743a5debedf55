"""How the recorder of test suites renders parameters. tests/suites/python runs it on real applications."""

from datetime import datetime
from decimal import Decimal
from http import HTTPStatus

import pytest

from causet._tap.parameters import MAX_VALUES, render


class Lazy:
    def __getattribute__(self, name: str) -> object:
        raise AssertionError("evaluated")

    def __repr__(self) -> str:
        raise AssertionError("evaluated")


class LazyText(Lazy, str):
    pass


@pytest.mark.parametrize(
    ("parameters", "expected"),
    [
        ((None, True, HTTPStatus.OK, Decimal("2.5"), b"\1"), r"[None, True, 200, '2.5', '\\x01']"),
        ({"at": datetime(2001, 2, 3)}, "{'at': '2001-02-03 00:00:00'}"),
        (([1],), "[[[1]]]"),
        ((), None),
        ([0] * (MAX_VALUES + 1), None),
    ],
)
def test_values(parameters: object, expected: str | None) -> None:
    assert render(parameters, is_batch=False) == expected


def test_runs_no_code_of_the_application() -> None:
    assert render((Lazy(), LazyText("ann"), {"key": Lazy()}), is_batch=False) == "[<unknown>, 'ann', <unknown>]"


def test_batches() -> None:
    rows = iter([{"id": 1}, {"id": 2}])
    assert render(rows, is_batch=True) is None
    assert render(list(rows), is_batch=True) == "[{'id': 1}, {'id': 2}]"
