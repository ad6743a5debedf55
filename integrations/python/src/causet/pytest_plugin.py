"""The pytest fixture `causet_recorder` and the marker `causet`. pytest loads them when the package is installed."""

from pathlib import Path

import pytest

from causet import _gate
from causet._command import CausetError
from causet._recorder import Recorder

_RECORDING = pytest.StashKey[tuple[Recorder, Path]]()


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "causet(**options): the options of Recorder.assert_holds for causet_recorder")


@pytest.fixture
def causet_recorder(request: pytest.FixtureRequest, tmp_path: Path) -> Recorder:
    """A `causet.Recorder` whose history must hold when the test ends, with the options of the marker `causet`.

    Without the marker, a history on which the test has called `assert_holds` is not checked again.
    """
    recorder = Recorder()
    request.node.stash[_RECORDING] = (recorder, tmp_path / "causet-history.jsonl")
    return recorder


# This runs after the test has passed. In the fixture's teardown, a violation would be an error of a test that passed.
@pytest.hookimpl(trylast=True)
def pytest_runtest_call(item: pytest.Item) -> None:
    if _RECORDING not in item.stash:
        return
    recorder, path = item.stash[_RECORDING]
    del item.stash[_RECORDING]  # Items live until the end of the session.
    marker = item.get_closest_marker("causet")
    if marker is None and recorder._is_asserted():
        return
    arguments, options = (marker.args, marker.kwargs) if marker else ((), {})
    try:
        recorder.assert_holds(*arguments, **{"path": path, **options})
    except (AssertionError, CausetError) as error:
        raise pytest.fail.Exception(str(error), pytrace=False) from None


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    _gate.settle_failures(were_expected=not report.failed)
