"""`causet init` and `causet gate --run -- pytest` in a project that has histories and no spans."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

import causet

RECORD = """
import causet

def test_reads():
    recorder = causet.Recorder()
    ann = recorder.client("ann")
    for value in (1, 2):
        with ann.call("put", "x", value) as call:
            call.ok()
    with ann.call("get", "x") as call:
        call.ok({result})
    recorder.{ending}
"""


@pytest.mark.parametrize("ending", ["assert_holds()", "write('histories/kv.jsonl')"])
@pytest.mark.parametrize(("result", "exit_code"), [(2, 0), (1, 1)])
def test_two_commands_gate_a_store(tmp_path: Path, ending: str, result: int, exit_code: int) -> None:
    (tmp_path / "test_store.py").write_text(RECORD.format(result=result, ending=ending), encoding="utf-8")
    binary = os.environ.get("CAUSET_BIN", "causet")
    subprocess.run([binary, "init"], cwd=tmp_path, check=True)

    command = [binary, "gate", "--run", "--", sys.executable, "-m", "pytest"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, encoding="utf-8")
    assert done.returncode == exit_code, done.stdout + done.stderr
    assert ('stale read of "x"' in done.stdout) == (exit_code == 1)


def gate(folder: Path, tests: str) -> subprocess.CompletedProcess[str]:
    """Runs the tests behind a shell, and with their output discarded."""
    (folder / "test_store.py").write_text(tests, encoding="utf-8")
    reports = [f"--report={name}={name}" for name in ("text", "junit", "sarif")]
    shell = ["bash", "-c", '"$0" -m pytest > /dev/null', sys.executable]
    command = [causet.executable(), "gate", "--run", *reports, "--", *shell]
    return subprocess.run(command, cwd=folder, capture_output=True, encoding="utf-8")


def test_a_failed_assertion_reaches_the_reports_of_the_gate(tmp_path: Path) -> None:
    assert gate(tmp_path, RECORD.format(result=1, ending="assert_holds()")).returncode == 1

    sarif = json.loads((tmp_path / "sarif").read_text(encoding="utf-8"))
    alert = next(result for result in sarif["runs"][0]["results"] if result["ruleId"] == "linearizable")
    for text in [*((tmp_path / name).read_text(encoding="utf-8") for name in ("text", "junit")), json.dumps(alert)]:
        assert "test_store.py::test_reads" in text
        assert "stale read of" in text
        assert "put 2" in text


EXPECTS_A_FAILURE = """
import pytest

def test_that_expects_it():
    with pytest.raises(AssertionError):
        record()

def test_other():
    assert False
"""


def test_an_expected_failure_is_not_blamed_for_another_test(tmp_path: Path) -> None:
    record = RECORD.format(result=1, ending="assert_holds()").replace("test_reads", "record")
    assert gate(tmp_path, record + EXPECTS_A_FAILURE).returncode == 1

    text = (tmp_path / "text").read_text(encoding="utf-8")
    assert "the command failed" in text
    assert "stale read" not in text


def test_a_failed_assertion_names_its_unittest(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("PYTEST_CURRENT_TEST")
    case = "import unittest\nclass Store(unittest.TestCase):\n    def test_it(self): test_reads()\n"
    (tmp_path / "test_store.py").write_text(RECORD.format(result=1, ending="assert_holds()") + case, encoding="utf-8")

    command = [causet.executable(), "gate", "--run", "--report=junit=junit", "--", sys.executable, "-m", "unittest"]
    assert subprocess.run(command, cwd=tmp_path, capture_output=True).returncode == 1
    assert "test_store.Store.test_it" in (tmp_path / "junit").read_text(encoding="utf-8")


TWO_KEYS = """
import os
import pytest

@pytest.mark.causet({options})
def test_reads(causet_recorder):
    ann = causet_recorder.client("ann")
    for key in "xy":
        for value in (1, 2):
            with ann.call("put", key, value) as call:
                call.ok()
        with ann.call("get", key) as call:
            call.ok(1 if key in os.environ["STALE_KEYS"] else 2)
"""
PYTEST = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider"]


def exit_code_of(command: list[str], folder: Path, stale_keys: str) -> int:
    return subprocess.run(command, cwd=folder, env={**os.environ, "STALE_KEYS": stale_keys}).returncode


def test_an_assertion_that_names_the_configuration_uses_its_baseline(tmp_path: Path) -> None:
    test = tmp_path / "test_store.py"
    test.write_text(TWO_KEYS.format(options='config="causet.toml", path="kv.jsonl"'))
    (tmp_path / "causet.toml").write_text('[[check]]\ninputs = ["kv.jsonl"]\nmodel = "kv"\n')
    gated = [causet.executable(), "gate", "--run", "--", *PYTEST]
    assert exit_code_of(PYTEST, tmp_path, "x") == 1

    subprocess.run([causet.executable(), "baseline", "write"], cwd=tmp_path, check=True)
    assert exit_code_of(PYTEST, tmp_path, "x") == 0
    assert exit_code_of(gated, tmp_path, "x") == 0
    assert exit_code_of(PYTEST, tmp_path, "xy") == 1
    assert exit_code_of(gated, tmp_path, "xy") == 1

    test.write_text(TWO_KEYS.format(options='path="kv.jsonl"'))
    assert exit_code_of(PYTEST, tmp_path, "x") == 1


@pytest.mark.parametrize(("anomaly", "exit_code"), [("stale-read", 0), ("lost-update", 1)])
def test_an_assertion_that_names_the_configuration_uses_its_suppressions(
    tmp_path: Path, anomaly: str, exit_code: int
) -> None:
    (tmp_path / "test_store.py").write_text(TWO_KEYS.format(options='config="causet.toml"'))
    suppression = f'[[suppress]]\nrule = "linearizable"\nanomaly = "{anomaly}"\nreason = "known"\n'
    subprocess.run([causet.executable(), "init"], cwd=tmp_path, check=True)
    with open(tmp_path / "causet.toml", "a", encoding="utf-8") as config:
        config.write(suppression)

    assert exit_code_of(PYTEST, tmp_path, "xy") == exit_code
    assert exit_code_of([causet.executable(), "gate", "--run", "--", *PYTEST], tmp_path, "xy") == exit_code
