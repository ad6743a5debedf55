"""The fixture, in pytest sessions of their own."""

import subprocess
import sys
from pathlib import Path

PACKAGE = Path(__file__).resolve().parents[1]

CASES = """
import pytest

def record_stale_read(recorder):
    with recorder.client("ann").call("write", input=1) as call:
        call.ok()
    with recorder.client("bob").call("read") as call:
        call.ok(None)

@pytest.mark.causet(model="register", property="sequential")
def test_weaker_property(causet_recorder):
    record_stale_read(causet_recorder)

def test_checked_by_the_test(causet_recorder):
    record_stale_read(causet_recorder)
    causet_recorder.assert_holds(property="sequential")

@pytest.mark.causet(property="linearizable")
def test_marker_beside_a_check(causet_recorder):
    test_checked_by_the_test(causet_recorder)

def test_recorded_after_the_check(causet_recorder):
    test_checked_by_the_test(causet_recorder)
    record_stale_read(causet_recorder)

def test_ignored_report(causet_recorder):
    record_stale_read(causet_recorder)
    causet_recorder.check()

def test_nothing_recorded(causet_recorder):
    pass

@pytest.mark.causet(propery="sequential")
def test_misspelled_option(causet_recorder):
    record_stale_read(causet_recorder)

def test_skipped(causet_recorder):
    pytest.skip()

def test_without_the_fixture():
    pass
"""


def run_pytest(path: Path, folder: Path) -> subprocess.CompletedProcess[str]:
    flags = ["-v", "--strict-markers", "-p", "no:cacheprovider", f"--basetemp={folder / 'temp'}"]
    return subprocess.run([sys.executable, "-m", "pytest", *flags, path], capture_output=True, encoding="utf-8")


def test_the_quick_start_catches_its_stale_read_as_the_manual_says(tmp_path: Path) -> None:
    done = run_pytest(PACKAGE / "examples/test_stale_read.py", tmp_path)
    assert (done.returncode, " 1 failed in " in done.stdout) == (1, True), done.stdout
    manual = (PACKAGE / "../../docs/recording.md").read_text(encoding="utf-8")
    reasons = [line for line in manual.splitlines() if line.startswith("    • ")]
    assert reasons
    assert [reason for reason in reasons if reason not in done.stdout] == []
    [history] = {path.resolve() for path in tmp_path.glob("temp/*/causet-history.jsonl")}
    assert str(history) in done.stdout


def test_a_history_is_checked_unless_the_test_did_it(tmp_path: Path) -> None:
    (tmp_path / "test_cases.py").write_text(CASES)
    output = run_pytest(tmp_path / "test_cases.py", tmp_path).stdout
    results = [line.split("::")[1].split()[:2] for line in output.splitlines() if line.endswith("%]")]
    assert results == [
        ["test_weaker_property", "PASSED"],
        ["test_checked_by_the_test", "PASSED"],
        ["test_marker_beside_a_check", "FAILED"],
        ["test_recorded_after_the_check", "FAILED"],
        ["test_ignored_report", "FAILED"],
        ["test_nothing_recorded", "FAILED"],
        ["test_misspelled_option", "FAILED"],
        ["test_skipped", "SKIPPED"],
        ["test_without_the_fixture", "PASSED"],
    ], output
