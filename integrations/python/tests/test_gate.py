"""`causet init` and `causet gate --run -- pytest` in a project that has histories and no spans."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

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
