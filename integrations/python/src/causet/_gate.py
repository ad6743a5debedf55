"""Leaves the results of assertions for `causet gate --run`, one file each."""

import contextlib
import inspect
import json
import os
import sys
import tempfile

from causet._report import Report

# The files of the assertions that failed since the last `settle_failures`.
_failures: list[str] = []


def tell_pass(report: Report) -> None:
    _tell(report, "results")


def tell_failure(report: Report) -> None:
    if path := _tell(report, "failed"):
        _failures.append(path)


def settle_failures(*, were_expected: bool) -> None:
    """Ends a test. The gate does not learn of the failures that it expected, as with `pytest.raises`."""
    while _failures:
        path = _failures.pop()
        if were_expected:
            with contextlib.suppress(OSError):
                os.remove(path)


def current_test() -> str:
    """The name that pytest or unittest gives the running test."""
    if test := os.environ.get("PYTEST_CURRENT_TEST"):
        return test.removesuffix(" (call)")

    unittest = sys.modules.get("unittest")
    frame = inspect.currentframe()
    while unittest and frame:
        if isinstance(case := frame.f_locals.get("self"), unittest.TestCase):
            return str(case.id())
        frame = frame.f_back
    return "test"


def _tell(report: Report, field: str) -> str | None:
    """Returns the path of the file, if one was written."""
    directory = os.environ.get("CAUSET_RECORDER_ASSERTIONS")
    if not directory:
        return None

    assertion = {"test": current_test(), field: report.json["results"], "remarks": report.json.get("remarks", [])}
    # A container may have the variable without the directory. The gate then says that it saw no history.
    with contextlib.suppress(OSError), tempfile.NamedTemporaryFile("w", dir=directory, delete=False) as file:
        json.dump(assertion, file)
        return file.name
    return None
