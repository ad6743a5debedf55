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

def test_checked_during_a_fault(causet_recorder):
    with causet_recorder.fault("lag"):
        for _ in range(10):
            record_stale_read(causet_recorder)
        causet_recorder.assert_holds(property="sequential")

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
    manual = (PACKAGE / "../../docs/reference/recorders.md").read_text(encoding="utf-8")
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
        ["test_checked_during_a_fault", "PASSED"],
        ["test_ignored_report", "FAILED"],
        ["test_nothing_recorded", "FAILED"],
        ["test_misspelled_option", "FAILED"],
        ["test_skipped", "SKIPPED"],
        ["test_without_the_fixture", "PASSED"],
    ], output


OWN_NAMES = """
import pathlib
import pytest

def record(recorder):
    with recorder.client("ann").call("remember", "x", 1) as call:
        call.ok()
    with recorder.client("ann").call("recall", "x") as call:
        call.ok(1)

def test_without_a_model(causet_recorder):
    record(causet_recorder)

@pytest.mark.causet(model="kv")
def test_with_a_model(causet_recorder):
    record(causet_recorder)

@pytest.mark.causet(config=pathlib.Path(__file__).with_name("causet.toml"))
def test_as_advised(causet_recorder):
    record(causet_recorder)
"""


def test_advice_to_configure_can_be_followed(tmp_path: Path) -> None:
    (tmp_path / "test_names.py").write_text(OWN_NAMES)
    (tmp_path / "causet.toml").write_text('[history]\noperations = { remember = "put", recall = "get" }\n')
    output = run_pytest(tmp_path / "test_names.py", tmp_path).stdout
    assert "test_as_advised PASSED" in output
    failures = output.split("= FAILURES =")[1].split("short test summary")[0]
    assert failures.count("in [history]") == failures.count('with config="causet.toml"') == 2, output


WARNED = """
import pytest

@pytest.mark.causet(model="set", property="durable")
def test_added_after_the_last_read(causet_recorder):
    for function, input, output in [("add", 1, None), ("read", None, [1]), ("add", 2, None)]:
        with causet_recorder.client("ann").call(function, input=input) as call:
            call.ok(output)
"""

TICKETS = """
def initial():
    return 0

def step(state, op):
    return [state + 1] if 6 // op.output and op.output == state + 1 else []
"""

# The same model as a program. An operation's id is its index in `outputs`.
TICKETS_PROGRAM = """
import json, sys

for request in map(json.loads, sys.stdin):
    if request["type"] == "start":
        outputs, reply = [], {"version": 1, "initial": 0}
    elif request["type"] == "operations":
        outputs += [op["output"] for op in request["operations"]]
        reply = {"operations": [{} for _ in request["operations"]]}
    elif request["type"] == "steps":
        reply = {"states": [[state + 1] if outputs[op] == state + 1 else [] for state, op in request["steps"]]}
    else:
        reply = {"text": str(request["state"])}
    print(json.dumps(reply), flush=True)
"""

OWN_MODELS = """
import sys
from pathlib import Path
import pytest

MODEL = Path(__file__).with_name("my tickets.py")
WAYS = [{"model": MODEL}, {"model": str(MODEL)}, {"model_command": [sys.executable, MODEL.with_name("my program.py")]}]

@pytest.mark.parametrize("way", [pytest.param(at, marks=pytest.mark.causet(**way)) for at, way in enumerate(WAYS)])
@pytest.mark.parametrize("second", [2, 1])
def test_tickets(causet_recorder, way, second):
    for ticket in (1, second):
        with causet_recorder.client("ann").call("take") as call:
            call.ok(ticket)

@pytest.mark.causet(model=MODEL)
def test_error(causet_recorder):
    test_tickets(causet_recorder, 0, 0)
"""


def test_a_test_that_passes_shows_the_warnings(tmp_path: Path) -> None:
    (tmp_path / "test_warned.py").write_text(WARNED)
    done = run_pytest(tmp_path / "test_warned.py", tmp_path)
    assert (done.returncode, " 1 passed, 1 warning in " in done.stdout) == (0, True), done.stdout
    assert "CausetWarning" in done.stdout
    assert "no read was called after 1 of the acknowledged additions" in done.stdout


def test_a_model_of_the_user_decides_and_its_error_fails_the_test(tmp_path: Path) -> None:
    for name, text in [("my tickets.py", TICKETS), ("my program.py", TICKETS_PROGRAM), ("test_own.py", OWN_MODELS)]:
        (tmp_path / name).write_text(text)
    output = run_pytest(tmp_path / "test_own.py", tmp_path).stdout
    results = [line.split("::")[1].split()[1] for line in output.splitlines() if line.endswith("%]")]
    assert results == 3 * ["PASSED"] + 4 * ["FAILED"], output
    assert output.count("\nexpected the verdict holds, got violated") == 3, output
    for part in ['my tickets.py", line 6, in step', "ZeroDivisionError"]:
        assert part in output
