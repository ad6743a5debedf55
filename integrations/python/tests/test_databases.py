"""`instrument_databases()` without a driver that it supports."""

import subprocess
import sys


def test_it_warns_and_does_not_raise() -> None:
    hide = "import sys; sys.modules.update(psycopg=None, psycopg2=None, opentelemetry=None)"
    command = [sys.executable, "-W", "error", "-c", f"{hide}; import causet; causet.instrument_databases()"]
    result = subprocess.run(command, capture_output=True, text=True, check=True)
    assert "neither psycopg nor psycopg2" in result.stderr
    assert "causet gate --run" in result.stderr
