"""What the recorder writes for the suites in apps/. Start it with run.sh."""

import sys
import time
from pathlib import Path

import pytest

from recording import Recording

FLASK_DEPOSIT = "SELECT/1 UPDATE/1 COMMIT/1 SELECT/2 ROLLBACK/2"
DJANGO_OUTLINES = {
    "test_deposit": "SELECT/0 UPDATE/1 SAVEPOINT/1 INSERT/1! ROLLBACK/1 RELEASE/1 COMMIT/1 INSERT/2 COMMIT/2",
    "test_duplicate": "INSERT/1! ROLLBACK/1",
    "test_asgi": "SELECT/0",
    "test_export": "SELECT/0",
    "test_export_chain": "SELECT/0",
    "test_export_async": "SELECT/0",
    "test_unread": "",
    "test_bulk": "INSERT/0",
}


@pytest.mark.parametrize(
    ("command", "name"),
    [
        ("python -W error manage.py test", "test_bank.{}.{}"),
        ("python manage.py test --parallel 2 --shuffle 1", "test_bank.{}.{}"),
        ("ON_POSTGRES=1 pytest", "test_bank.py::{}::{}"),
        ("ON_MARIADB=1 pytest", "test_bank.py::{}::{}"),
    ],
)
def test_django(tmp_path: Path, command: str, name: str) -> None:
    recording = Recording(tmp_path, "on_django", command)
    system, isolation, duplicate_code = {
        "ON_POSTGRES=1": ("postgresql", "repeatable read", "23505"),
        "ON_MARIADB=1": ("mariadb", "read committed", "1062"),
    }.get(command.split()[0], ("sqlite", None, "2067"))

    for test, outline in DJANGO_OUTLINES.items():
        wrapped = recording.of(name.format("Wrapped", test))
        unwrapped = recording.of(name.format("Unwrapped", test))
        assert wrapped.outline() == unwrapped.outline() == outline
        for key in ("db.query.text", "code.line.number", "causet.db.isolation"):
            assert [span.get(key) for span in wrapped.statements] == [span.get(key) for span in unwrapped.statements]

    deposit = recording.of(name.format("Wrapped", "test_deposit"))
    assert deposit.root["name"] == "POST /accounts/<owner>/deposit"
    assert recording.source(deposit.root) == "def post(self, request, owner):"
    assert deposit.statements[-2].get("db.response.returned_rows") == (None if system == "sqlite" else "1")

    update = deposit.statements[1]
    assert update["db.system.name"] == system
    assert update["db.statement.parameters"] == "[5, 'ann']"
    assert update["db.response.returned_rows"] == "1"
    assert update["code.file.path"] == "bank/views.py"
    assert update.get("causet.db.isolation") == isolation

    duplicate = recording.of(name.format("Wrapped", "test_duplicate"))
    assert duplicate.root["http.response.status_code"] == "409"
    assert "status" not in duplicate.root
    assert duplicate.statements[0]["db.response.status_code"] == duplicate_code

    for test in (name.format("Wrapped", "test_asgi"), name.format("Live", "test_live")):
        assert recording.of(test).root["http.route"] == "/count"
        assert "acount()" in recording.source(recording.of(test).statements[0])

    assert recording.of(name.format("Unwrapped", "test_reconnect")).outline() == "SELECT/0"

    for case in ("Wrapped", "Unwrapped"):
        lock = recording.of(name.format(case, "test_lock"))
        direct_update = "" if system == "mariadb" else "UPDATE/1 "
        assert lock.outline() == f"SELECT/1 {direct_update}SELECT/1 COMMIT/1"
        assert lock.root.get("causet.unrecorded_drivers") == (None if direct_update else "pymysql")
        assert lock.statements[0].get("causet.db.lock") == ("update" if system == "sqlite" else None)
        assert "causet.db.lock" not in lock.statements[-2]
    assert "causet.unrecorded_drivers" not in deposit.root

    generic = recording.of(name.format("Wrapped", "test_generic")).root
    assert generic["http.route"] == "/(?:v1/)?generic"
    assert recording.source(generic) == "class Generic(RedirectView):"

    # The request of `setUpTestData`.
    assert recording.of("").root["name"] == "GET"


@pytest.mark.parametrize(
    "command",
    [
        "pytest -n 2 --dist loadgroup",
        "ON_POSTGRES=1 pytest",
        "ON_MARIADB=1 pytest",
        'PYTHONPATH="$PYTHONPATH:$SQLALCHEMY_1" pytest',
    ],
)
def test_sqlalchemy(tmp_path: Path, command: str) -> None:
    recording = Recording(tmp_path, "on_sqlalchemy", command, SQLALCHEMY_1=f"{sys.prefix}/sqlalchemy-1.4")

    named = [request for request in recording.requests if request.test]
    assert sorted((request.test.removeprefix("test_bank.py::"), request.outline()) for request in named) == [
        ("test_async", "SELECT/1 UPDATE/1 COMMIT/1"),
        ("test_deposit", FLASK_DEPOSIT),
        ("test_duplicate", "INSERT/1! ROLLBACK/1"),
        ("test_export", "SELECT/1 ROLLBACK/1"),
        ("test_long[@a]", "INSERT/1 COMMIT/1"),
        ("test_long[@b]", "INSERT/1 COMMIT/1"),
        ("test_missing", ""),
        ("test_mounted", "SELECT/1 ROLLBACK/1"),
        ("test_wrapped[create_savepoint]", FLASK_DEPOSIT),
        ("test_wrapped[rollback_only]", FLASK_DEPOSIT),
    ]
    assert {request.root["name"] for request in recording.requests if not request.test} == {"OPTIONS"}
    assert not any("causet.unrecorded_drivers" in request.root for request in recording.requests)
    assert not any("links" in request.root for request in recording.requests)

    for test, name in {
        "test_deposit": "POST /accounts/<owner>/deposit",
        "test_async": "POST /accounts/{owner}/deposit",
        "test_mounted": "GET /branches/{branch}/accounts/{owner}",
    }.items():
        request = recording.of(f"test_bank.py::{test}")
        assert request.root["name"] == name
        assert "owner" in recording.source(request.root)
        assert "session.get(Account, owner)" in recording.source(request.statements[0])

    first, second = (recording.of(f"test_bank.py::test_long[{ending}]").statements[0] for ending in ("@a", "@b"))
    assert first["db.statement.parameters"] != second["db.statement.parameters"]
    assert len(first["db.statement.parameters"]) < 200
    assert first.get("causet.db.isolation") == ("repeatable read" if command.startswith("ON_") else None)


def test_hostile_conditions(tmp_path: Path) -> None:
    (tmp_path / "sitecustomize.py").write_text("IS_OWN = True\n")
    start_ns = time.time_ns()
    recording = Recording(tmp_path, "on_sqlalchemy", "pytest hostile.py", PYTHONPATH=str(tmp_path))

    assert [request.outline() for request in recording.requests if request.test] == [FLASK_DEPOSIT] * 9
    statements = [span for request in recording.requests for span in request.statements]
    assert len({span["spanId"] for span in statements}) == len(statements)
    for span in statements:
        assert start_ns < int(span["startTimeUnixNano"]) < int(span["endTimeUnixNano"]) < time.time_ns()
        assert span["code.file.path"] == "on_flask.py"


@pytest.mark.parametrize(("app", "count"), [("on_django", 1), ("on_sqlalchemy", 2)])
def test_unhandled_exceptions(tmp_path: Path, app: str, count: int) -> None:
    recording = Recording(tmp_path, app, "pytest crashes.py", exit_code=1)

    roots = [request.root for request in recording.requests if request.test]
    assert [root["name"] for root in roots] == ["GET /crash"] * count
    for root in roots:
        assert root["http.response.status_code"] == "500"
        assert root["error.type"] == "KeyError"
        assert root["status"] == {"code": 2}


@pytest.mark.parametrize("app", ["on_django", "on_sqlalchemy"])
def test_links_to_the_sdk(tmp_path: Path, app: str) -> None:
    # The SDK exports nothing, so the gate keeps the recorder's lines.
    setup = "from opentelemetry.instrumentation.auto_instrumentation import initialize\ninitialize()\n"
    (tmp_path / "sitecustomize.py").write_text(setup)
    command = "OTEL_TRACES_EXPORTER=none OTEL_METRICS_EXPORTER=none OTEL_LOGS_EXPORTER=none pytest -W ignore"
    variables = {"PYTHONPATH": f"{tmp_path}:{tmp_path / app}"}
    if app == "on_django":
        variables["DJANGO_SETTINGS_MODULE"] = "bank.settings"
    else:
        variables["OTEL_PYTHON_DISABLED_INSTRUMENTATIONS"] = "django"
    recording = Recording(tmp_path, app, command, **variables)

    assert recording.requests
    assert [request.test for request in recording.requests if "links" not in request.root] == []


def test_a_failing_hook_makes_the_verdict_unknown(tmp_path: Path) -> None:
    recording = Recording(tmp_path, "on_sqlalchemy", "pytest broken_hook.py", exit_code=3)

    assert "could not record a statement: ValueError" in recording.output
    assert "private" not in recording.output
