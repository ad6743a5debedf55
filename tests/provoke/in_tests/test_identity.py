"""Which races are the same, which come first, and what a baseline accepts. Each project describes its races."""

import json
import os
import sys
from pathlib import Path

import psycopg
from provoking import Provoked, copy_of

sys.path.append(str(Path(__file__).parents[2] / "races"))
from servers import free_port, serving

# The entry that release 0.1.5 wrote for the lost visit in test_sessions.py.
RELEASED_ENTRY = {
    "kind": "race",
    "rule": "wrong-data",
    "check": "provoke",
    "place": "",
    "fingerprint": "3d4df14525939235",
}


def provoke(project, name, *options, only=""):
    return Provoked(project, *options, "--", "pytest", "-p", "no:django", f"test_{name}.py", "-k", only)


def findings(run):
    return [line for line in run.text.splitlines() if line.startswith(("✗ wrong", "✗ error"))]


def result(run, *views):
    pair = run.of(*views)
    return pair["outcome"], pair.get("severity")


def gain(run, view):
    assert run.of(view)["severity"] == "high", run.text
    return run.of(view)["race"]["wrong_response"].partition(";")[0].removeprefix("both requests get a ")


def test_a_race_is_where_its_check_is_and_not_in_the_repository(tmp_path):
    run = provoke(copy_of("identity", tmp_path), "repository", "--nearby=0")

    assert len(findings(run)) == 3, run.text
    assert "the same race: POST /card, twice at once" in run.text
    assert run.comments(run.of("visit")) == [" read visit", " write visit"]
    assert run.comments(run.of("cash")) == [" read withdrawal", " write withdrawal"]
    assert run.comments(run.of("deposit"))[0] == " read deposit"
    assert run.of("cash")["fingerprint"] == run.of("card")["fingerprint"] != run.of("deposit")["fingerprint"]


def test_an_accepted_race_hides_no_other_in_its_function(tmp_path):
    project = copy_of("identity", tmp_path)
    assert provoke(project, "sessions", "--update-baseline", only="visit").code == 0

    run = provoke(project, "sessions", only="account")
    assert (run.code, len(findings(run))) == (1, 1), run.text
    assert "member.balance is 50" in run.text


def test_an_accepted_race_hides_no_new_error_in_its_request(tmp_path):
    project = copy_of("identity", tmp_path)
    assert provoke(project, "hidden", "--fail-on=medium", "--update-baseline", only="old_page").code == 0
    assert provoke(project, "hidden", "--fail-on=medium", only="old_page").code == 0

    run = provoke(project, "hidden", "--fail-on=medium", only="new_page")
    assert (run.code, len(findings(run))) == (1, 1), run.text
    assert findings(run)[0].startswith("✗ error"), run.text


def test_a_released_entry_accepts_the_error_that_its_race_used_to_hide(tmp_path):
    project = copy_of("identity", tmp_path)
    # What the rule of 0.1.5 gives for the write in count_visit.
    entry = RELEASED_ENTRY | {"fingerprint": "10e3002531e85838"}
    (project / "causet-baseline.json").write_text(json.dumps({"schema_version": "1", "entries": [entry]}))

    run = provoke(project, "hidden", "--fail-on=medium", only="new_page")
    assert (run.code, [pair["outcome"] for pair in run.pairs]) == (0, ["wrong-data", "error"]), run.text


def test_an_error_hides_no_other_inside_its_window(tmp_path):
    run = provoke(copy_of("identity", tmp_path), "hidden", "--fail-on=medium", only="tagged_badge")

    remedies = sorted(pair["race"]["remedy"].partition(" and ")[0] for pair in run.pairs)
    assert remedies == ["catch the IntegrityError of badge", "catch the IntegrityError of tag"], run.text


def test_a_minor_race_hides_no_doubt(tmp_path):
    run = provoke(copy_of("identity", tmp_path), "hidden", "--nearby=0", only="claim")

    assert run.code == 3, run.text
    assert [pair["severity"] for pair in run.pairs if pair["race"]] == ["medium"]


def test_a_code_that_works_twice_comes_before_a_bypassed_limit(tmp_path):
    run = provoke(copy_of("identity", tmp_path), "hidden", "--nearby=0", only="login")

    assert [gain(run, view) for view in ("verify", "link")] == ["session", "session"]
    assert run.pairs[:2] == [run.of("verify"), run.of("link")], run.text


def test_a_released_entry_accepts_what_it_did_until_the_next_update(tmp_path):
    project = copy_of("identity", tmp_path)
    baseline = project / "causet-baseline.json"
    baseline.write_text(json.dumps({"schema_version": "1", "entries": [RELEASED_ENTRY]}))

    run = provoke(project, "sessions", only="account")
    assert run.code == 0, run.text
    assert "accepts 2 different races" in run.text

    assert provoke(project, "sessions", "--update-baseline", only="visit").code == 0
    assert RELEASED_ENTRY["fingerprint"] not in baseline.read_text()


def test_a_second_session_secret_or_payout_comes_first(tmp_path):
    run = provoke(copy_of("identity", tmp_path), "sessions", "--nearby=0")

    assert [gain(run, view) for view in ("enter", "reveal", "cash_out")] == ["session", "secret", "payout"]
    assert [pair["outcome"] for pair in run.pairs[:4]] == ["wrong-response"] * 3 + ["wrong-data"]
    # Both succeed where a serial order gives one a 404, but the cookie that they get is no new session.
    assert result(run, "leave") == ("wrong-response", "medium")


def test_on_a_server_a_second_session_is_a_wrong_response(tmp_path):
    project, port, url = copy_of("identity", tmp_path), free_port(), os.environ["DATABASE_URL"]
    environment = os.environ | {"MEMBERS_DATABASE": f"postgresql+psycopg://{url.partition('://')[2]}"}
    options = ["--app", f"http://127.0.0.1:{port}", "--database", url, "--scratch", "postgres", "--wait-for-jobs=0s"]
    send = "import httpx, os; httpx.post(os.environ['BASE_URL'] + '/enter?code=plum')"

    with psycopg.connect(url, autocommit=True) as database:
        database.execute("CREATE TABLE member (id int PRIMARY KEY, code text, note text, visits int, balance int)")
        database.execute("INSERT INTO member (id, code) VALUES (1, 'plum')")
        with serving(["flask", "--app=test_sessions", "run", f"--port={port}"], port, cwd=project, env=environment):
            run = Provoked(project, *options, "--", "python", "-c", send)
        database.execute("DROP TABLE member")

    assert (run.code, result(run, "enter")) == (1, ("wrong-response", "high")), run.output
    assert "both requests get a session" in run.text


def test_equal_signed_tokens_fail_the_run(tmp_path):
    run = provoke(copy_of("identity", tmp_path), "refresh", "--nearby=0")

    assert (run.code, gain(run, "refresh")) == (1, "secret")
    assert result(run, "refresh_claimed") == ("serializable", None)
    # Both deletes succeed, but gain nothing.
    assert result(run, "devices/<key>") == ("wrong-response", "medium")


def test_a_double_delete_is_minor_unless_both_requests_gain(tmp_path):
    run = provoke(copy_of("identity", tmp_path), "invitations", "--nearby=0")

    assert result(run, "decline/<key>") == ("wrong-data", "medium")
    assert result(run, "accept/<key>") == result(run, "redeem/<key>") == ("wrong-data", "high")
    assert gain(run, "enter/<key>") == "session"
    assert len(findings(run)) == 3, run.text


def test_revived_rows_are_one_finding_with_all_routes(tmp_path):
    run = provoke(copy_of("identity", tmp_path), "revived", "--nearby=1")

    assert sum("is back" in line for line in run.text.splitlines()) == 1, run.text
    for route in ("Post/<key>/rename", "Post/<key>/publish", "Photo/<key>/rename"):
        assert f"POST /{route} with DELETE" in run.text
    assert result(run, "Photo/<key>/pin", "Photo/<key>/remove") == ("serializable", None)


def test_no_remedy_asks_for_what_is_there_or_locks_a_row_for_a_cache(tmp_path):
    run = provoke(copy_of("identity", tmp_path), "remedies", "--nearby=1")
    remedies = {view: run.of(view)["race"]["remedy"] for view in ("jars", "vote", "boost")}

    assert len(findings(run)) == 3, run.text
    assert run.comments(run.of("jars")) == [" read", " write"]
    assert not any("transaction" in pair["race"]["remedy"] for pair in run.pairs if pair["race"])
    assert "unique" in remedies["jars"]
    assert "unique" not in remedies["vote"]
    assert "add()" in remedies["boost"]
    assert "select_for_update" not in remedies["boost"]


def test_half_of_the_work_and_a_formatted_payout_fail_the_run(tmp_path):
    run = provoke(copy_of("identity", tmp_path), "partial_work", "--nearby=0")

    assert result(run, "reward") == ("wrong-data", "high"), run.text
    assert gain(run, "payout") == "payout"
