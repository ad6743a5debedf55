"""Each race is found with its lines, and no correct twin is accused."""

import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from provoking import Provoked, copy_of

sys.path.append(str(Path(__file__).parents[2] / "races"))
from servers import free_port, serving

HIGH, MINOR, ERROR = ("wrong-data", "high"), ("wrong-data", "medium"), ("error", "medium")
RIGHT, UNDECIDED, UNSTABLE = ("serializable", None), ("not-tried", None), ("unstable", None)

SHOP = {
    "buy_plain": HIGH,
    "buy_atomic": HIGH,
    "buy_locked": RIGHT,
    "buy_locking_no_row": UNDECIDED,
    "buy_skipping_locked": UNDECIDED,
    "buy_mutex": RIGHT,
    "buy_checked_before_mutex": HIGH,
    "buy_slowly": HIGH,
    "buy_cache_lock": RIGHT,
    "buy_after_insert": HIGH,
    "buy_after_update": RIGHT,
    "buy_after_empty_update": RIGHT,
    "buy_rolls_back": RIGHT,
    "take_in_sql": HIGH,
    "insert_then_count": HIGH,
    "like_plain": HIGH,
    "like_in_sql": RIGHT,
    "like_optimistic": RIGHT,
    "tag_plain": HIGH,
    "tag_under_empty_lock": HIGH,
    "tag_unique": RIGHT,
    "tag_upserted": RIGHT,
    "like_with_backoff": UNSTABLE,
    "join_plain": ERROR,
    "join_caught": RIGHT,
    "ship_plain": MINOR,
    "ship_claimed": RIGHT,
    "archive_with_note": MINOR,
    "hide_with_note": RIGHT,
    "bill_plain": HIGH,
    "bill_with_receipt": HIGH,
    "redeem_with_note": HIGH,
    "pay cancel_plain": HIGH,
    "pay cancel_claimed": RIGHT,
    "like_lamp_first like_desk_first": ERROR,
    "close_lamp close_desk": HIGH,
}
WITHOUT_COMMENTS = ("insert_then_count", "like_lamp_first like_desk_first", "close_lamp close_desk")
WALLET = {"plain": HIGH, "locked": RIGHT, "lock_released": HIGH, "keyed": RIGHT, "with_receipt": RIGHT}


def check(run, views, expected):
    pair = run.of(*views.split())
    assert (pair["outcome"], pair.get("severity")) == expected, f"{views}: {pair}"
    if pair["race"] and views not in WITHOUT_COMMENTS:
        read, write = run.comments(pair)
        assert "read" in read, pair
        assert "write" in write, pair


@pytest.fixture(scope="module")
def on_sqlite(tmp_path_factory):
    project = copy_of("on_django", tmp_path_factory.mktemp("sqlite"))
    return Provoked(project, "--nearby=1", "--", "pytest", "-n2", "--disable-socket", "-Werror")


@pytest.fixture(scope="module")
def on_postgres(tmp_path_factory):
    project = copy_of("on_django", tmp_path_factory.mktemp("postgres"))
    return Provoked(
        project, "--nearby=1", "--", "python", "manage.py", "test", SHOP_DATABASE=os.environ["DATABASE_URL"]
    )


@pytest.mark.parametrize("views", SHOP)
def test_django_on_sqlite_with_xdist(on_sqlite, views):
    check(on_sqlite, views, SHOP[views])


@pytest.mark.slow
@pytest.mark.parametrize("views", SHOP)
def test_django_on_postgres_with_its_own_runner(on_postgres, views):
    check(on_postgres, views, SHOP[views])


def test_flask_and_fastapi(tmp_path):
    run = Provoked(copy_of("on_sqlalchemy", tmp_path), "--nearby=0", "--", "pytest", "-p", "no:django")

    for name, expected in WALLET.items():
        check(run, f"flask/{name}", expected)
        check(run, f"fastapi/{name}/<wallet>", expected)
    assert run.of("flask/plain")["test"] == "test_wallet.py::test_flask[plain]"
    assert "10 routes decided" in run.text
    assert "; assumes READ COMMITTED and the settings of the tests" in run.text
    assert "not-for-reports" not in run.text + run.json


def test_races_are_grouped_by_their_check_and_minor_ones_are_counted(on_sqlite):
    assert on_sqlite.code == 1
    headlines = [line for line in on_sqlite.text.splitlines() if line.startswith("✗ wrong data")]
    of_one_line = ("/buy_plain,", "/buy_atomic,", "/buy_slowly,", "/buy_after_insert,")
    assert sum(route in line for line in headlines for route in of_one_line) == 1
    assert not any("/ship_plain," in line or "/archive_with_note," in line for line in headlines)
    assert "minor races are in -v" in on_sqlite.text
    assert on_sqlite.of("tag_plain")["race"]["lasting_failure"] == "POST /tag_plain"


def test_the_printed_command_tries_one_race_again(on_sqlite):
    (command,) = [line for line in on_sqlite.text.splitlines() if line.startswith("to confirm a fix")]
    again = Provoked(
        on_sqlite.project, "--report", "github=annotations", *shlex.split(command.partition(" provoke ")[2])
    )

    assert [pair["fingerprint"] for pair in again.pairs] == [on_sqlite.pairs[0]["fingerprint"]]
    line = again.pairs[0]["race"]["lines"][1]["line"]
    assert f"::error file=shop/views.py,line={line}," in (again.project / "annotations").read_text()


def test_no_report_repeats_a_command_that_may_have_a_secret(tmp_path):
    project = copy_of("on_django", tmp_path)
    run = Provoked(project, "--", "sh", "-c", "cd . && api_key=not-for-reports pytest -k buy_plain")

    assert "to confirm a fix, run again with --pair 'POST /buy_plain' --test " in run.text
    assert "not-for-reports" not in run.text + run.json


def test_minor_races_fail_only_on_request(tmp_path):
    project = copy_of("on_django", tmp_path)
    command = ["--test", "test_shop.Shop.test_ship_plain", "--", "python", "manage.py", "test"]

    assert Provoked(project, *command).code == 0
    assert Provoked(project, "--fail-on", "medium", *command).code == 1


def test_a_baseline_survives_moved_lines_and_renamed_tests(tmp_path):
    project = copy_of("on_django", tmp_path)
    assert Provoked(project, "--update-baseline", "--", "pytest", "-k", "buy_plain").code == 0

    views, tests = project / "shop/views.py", project / "test_shop.py"
    views.write_text("\n\n\n" + views.read_text())
    tests.write_text(tests.read_text().replace("test_buy_plain", "test_purchase"))
    assert Provoked(project, "--", "pytest", "-k", "purchase").code == 0
    assert Provoked(project, "--", "pytest", "-k", "purchase or tag_plain").code == 1


def test_a_lock_in_a_dummy_cache_passes_with_an_assumption(tmp_path):
    dummy = "django.core.cache.backends.dummy.DummyCache"
    run = Provoked(copy_of("on_django", tmp_path), "--", "pytest", "-k", "cache_lock", SHOP_CACHE=dummy)

    assert (run.code, run.of("buy_cache_lock")["outcome"]) == (0, "serializable")
    assert "assumes that production has a working cache" in run.text


def test_on_postgres_the_tests_keep_their_rows(tmp_path):
    """Each test asserts its rows after the request, and so after the experiments."""
    arguments = ["--", "python", "manage.py", "test", "-kcancel_plain", "-klike_plain", "-krolls_back"]
    run = Provoked(copy_of("on_django", tmp_path), "--nearby=1", *arguments, SHOP_DATABASE=os.environ["DATABASE_URL"])

    for views in ("pay cancel_plain", "like_plain", "buy_rolls_back"):
        check(run, views, SHOP[views])
    assert "could not" not in run.text


def test_tasks_and_users_who_log_in_between_two_requests(tmp_path):
    run = Provoked(copy_of("with_users", tmp_path), "--", "pytest", "-p", "no:django")

    (seat,) = [pair for pair in run.pairs if pair["race"] and not pair["is_twice"]]
    assert (seat["requests"], seat["severity"]) == (["POST /seat", "POST /seat"], "high")
    for view in ("finish", "promote"):
        assert [each["table"] for each in run.of(view)["race"]["differences"]] == ["the task credit"]


def test_other_clients_mails_and_queues(tmp_path):
    run = Provoked(copy_of("with_libraries", tmp_path), "--nearby=0", "--", "pytest", "-p", "no:django")

    for route, effect in {
        "wsgi/{}/mail": "a mail",
        "wsgi/{}/dramatiq": "the task label",
        "asgi/{}/huey": "the task invoice",
    }.items():
        race = run.of(route.format("plain"))["race"]
        assert [(each["kind"], each["table"]) for each in race["differences"]] == [("extra-effect", effect)]
        assert run.of(route.format("claimed"))["outcome"] == "serializable"


@pytest.fixture(scope="module")
def served(tmp_path_factory):
    project, port, url = (
        copy_of("on_django", tmp_path_factory.mktemp("served")),
        free_port(),
        os.environ["DATABASE_URL"],
    )
    with serving(["python", "serve.py", str(port)], port, cwd=project, env=os.environ | {"SHOP_DATABASE": url}):
        options = [
            "--app",
            f"http://127.0.0.1:{port}",
            "--database",
            url,
            "--scratch",
            "postgres",
            "--wait-for-jobs=0s",
        ]
        yield lambda *arguments: Provoked(project, *options, *arguments, SHOP_DATABASE=url)


def rows_and_statuses(pair):
    """Real threads send their mails and charges unseen. Which of two requests loses is left to them."""
    race = pair["race"] or {"differences": []}
    rows = [each for each in race["differences"] if "effect" not in each["kind"]]
    if not rows and pair["outcome"] != "error":
        return None
    return rows, sorted(race[role]["status"] for role in ("held", "other"))


COMPARED = [views for views in SHOP if SHOP[views] not in (UNDECIDED, UNSTABLE)]


@pytest.mark.slow
@pytest.mark.parametrize("views", COMPARED)
def test_real_threads_agree(served, on_postgres, views):
    names = views.split()
    real = served("--pair", *(f"POST /{name}" for name in names), "--", "python", "send.py", *names).of(*names)

    assert real["outcome"] in ("serializable", "wrong-data", "error"), real
    assert rows_and_statuses(real) == rows_and_statuses(on_postgres.of(*names))


def test_nothing_to_try_is_no_pass(tmp_path):
    result = subprocess.run(
        [os.environ["CAUSET_BIN"], "provoke", "--", "true"], cwd=tmp_path, capture_output=True, text=True
    )

    assert result.returncode == 4
    assert "use --app and --database" in result.stdout


def test_the_tutorial_shows_what_the_example_prints(tmp_path):
    root = Path(__file__).parents[3]
    project = Path(shutil.copytree(root / "examples/hints", tmp_path / "hints"))
    run = Provoked(project, "--", "pytest", PYTEST_ADDOPTS="-p no:django")
    assert run.text in (root / "docs/guide/races.md").read_text()

    source = project / "hints.py"
    source.write_text(source.read_text().replace("(id=player).one()", "(id=player).with_for_update().one()"))
    assert Provoked(project, "--", "pytest", PYTEST_ADDOPTS="-p no:django").code == 0
