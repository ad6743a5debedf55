"""What the recorder writes for drivers without an ORM, and under other tools. Start it with run.sh."""

import subprocess
from pathlib import Path

import pytest

from recording import Recording

NESTED = "SELECT/0 INSERT/1 SAVEPOINT/1 SELECT/1 RELEASE/1 COMMIT/1 DELETE/2 ROLLBACK/2"
OUTLINES = {
    "test_transactions": "SELECT/0 INSERT/1 SELECT/1 COMMIT/1 BEGIN/2 DELETE/2 ROLLBACK/2",
    "test_script": "INSERT/1 COMMIT/1 DELETE/0",
    "test_unchanged": "SELECT/0 SELECT/0",
    "test_thread": "",
    "test_aiosqlite": "SELECT/0",
    "test_beside_an_orm": "SELECT/1 SELECT/1 SELECT/1 INSERT/1 DELETE/1 COMMIT/1",
    "test_psycopg[wrapped]": NESTED,
    "test_psycopg[unwrapped]": NESTED,
    "test_asyncpg[wrapped]": NESTED,
    "test_asyncpg[unwrapped]": NESTED,
    "test_pipeline": "SELECT/1 SELECT/1 COMMIT/1",
    "test_pool": "SELECT/0 BEGIN/1 SELECT/1 COMMIT/1",
    "test_below_an_orm": "SELECT/1 COMMIT/1 SELECT/2 COMMIT/2",
    "test_psycopg2": "SELECT/1 COMMIT/1 SELECT/2 ROLLBACK/2",
    "test_pymysql": "",
}


def test_drivers(tmp_path: Path) -> None:
    recording = Recording(tmp_path, "on_drivers", "pytest -W error")
    requests = {request.test.partition("::")[2]: request for request in recording.requests}
    assert {test: request.outline() for test, request in requests.items()} == OUTLINES

    unrecorded = {"test_thread": "sqlite3", "test_pymysql": "pymysql"}
    for test, request in requests.items():
        assert request.root.get("causet.unrecorded_drivers") == unrecorded.get(test)
        for span in request.statements:
            is_direct = not test.endswith("_orm") or span["name"] == "INSERT"
            assert span.get("causet.recorded_since") == ("3" if is_direct else None)
            if is_direct and span["name"] in ("SELECT", "INSERT", "DELETE"):
                assert span["db.query.text"] in recording.source(span)

    for test in ("test_transactions", "test_psycopg[wrapped]", "test_asyncpg[wrapped]"):
        assert requests[test].statements[0]["db.statement.parameters"] == "[7]"
    for test in ("test_pool", "test_psycopg2"):
        assert requests[test].statements[2]["causet.db.isolation"] == "serializable"

    locks = [span.get("causet.db.lock") for span in requests["test_beside_an_orm"].statements]
    assert locks == ["update", "share", None, None, None, None]


def test_a_driver_whose_use_is_hidden_is_named(tmp_path: Path) -> None:
    (request,) = Recording(tmp_path, "on_drivers", "pytest unknown_driver.py").requests
    assert request.root["causet.unrecorded_drivers"] == "unknown_driver"


def test_tox(tmp_path: Path) -> None:
    recording = Recording(tmp_path, "on_drivers", "tox", VIRTUALENV_NO_SEED="1")
    assert recording.of("test_sqlite.py::test_script").outline() == OUTLINES["test_script"]


def test_lost_variables_are_named(tmp_path: Path) -> None:
    recording = Recording(tmp_path, "on_drivers", "PYTHONPATH=. pytest unknown_driver.py", exit_code=4)
    assert "the recorder was not loaded" in recording.output


@pytest.mark.parametrize(
    "command",
    [
        "pytest --cov --cov-branch --cov-context=test test_sqlite.py",
        "coverage run -m pytest test_sqlite.py",
        "COVERAGE_PROCESS_START=subprocesses.ini pytest test_sqlite.py && coverage combine",
    ],
)
def test_coverage_is_unchanged(tmp_path: Path, command: str) -> None:
    project = Recording(tmp_path, "on_drivers", command).project
    with_recorder = subprocess.check_output(["coverage", "report", "-m"], cwd=project)

    subprocess.run(f"coverage erase && {command}", shell=True, cwd=project, check=True)
    assert with_recorder == subprocess.check_output(["coverage", "report", "-m"], cwd=project)
