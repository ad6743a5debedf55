"""Runs that are split into tasks give the reports of one machine. The engine is `serial_engine.py`, not Spark."""

import subprocess
import sys
import tarfile
from pathlib import Path
from typing import Any

import pytest
from cluster_cases import TESTDATA, Json, assert_same_analysis, assert_same_check, embedded, operations, report, write

import causet
from causet import spark

ENGINE = Path(__file__).with_name("serial_engine.py")
UNCHECKED = "--model-option=results=unchecked"
INCIDENT = TESTDATA / "rides/locked-table.jsonl.zst"


def split(*arguments: object, fault: str = "none", partitions: int = 3, **options: Any) -> Json:
    engine = [f"--engine={word}" for word in [sys.executable, ENGINE, fault]]
    division = [f"--partitions={partitions}", f"--split-size={'1MiB' if arguments[0] == 'analyze' else '20KiB'}"]
    return report([causet.executable(), "cluster", *engine, *arguments, *division], **options)


def same_check(*arguments: object, **options: Any) -> Json:
    whole = embedded("check", *arguments, **options)
    assert_same_check(split("check", *arguments, **options), whole)
    return whole


def error(report: Json) -> str:
    assert (report["code"], report["verdict"], report["results"]) == (2, "error", [])
    [only] = report["errors"]
    return str(only["message"])


def step(at: int, f: str, key: str, **fields: object) -> Json:
    return {"process": 0, "f": f, "key": key, "call": 10 * at, "return": 10 * at + 5, **fields}


def same_merged_violation(*arguments: object) -> set[str]:
    """The processes of the counterexamples."""
    [ours], [theirs] = (run("check", *arguments, "--merge")["results"] for run in (split, embedded))
    assert (ours["verdict"], ours["fingerprint"]) == ("violated", theirs["fingerprint"])
    names = [[op["process"] for each in of["counterexamples"] for op in each["operations"]] for of in (ours, theirs)]
    assert names[0] == names[1]
    return set(names[0])


@pytest.mark.parametrize(("stale", "verdict"), [(0, "holds"), (7, "violated")])
def test_ranges_of_a_history_give_the_same_counterexamples(tmp_path: Path, stale: int, verdict: str) -> None:
    write(tmp_path / "h.jsonl", operations(600, 20, stale))
    [result] = same_check("h.jsonl", cwd=tmp_path)["results"]
    assert (result["verdict"], len(result["counterexamples"])) == (verdict, stale)


def test_events_keep_their_order_and_their_times(tmp_path: Path) -> None:
    events = []
    for row in operations(300, 10, stale=2):
        common = {name: row[name] for name in ["process", "f", "key"]}
        events.append({**common, "type": "invoke", "value": row.get("input"), "time": row["call"]})
        if "return" in row:
            events.append({**common, "type": row["status"], "value": row.get("output"), "time": row["return"]})
    path = write(tmp_path / "events.jsonl", sorted(events, key=lambda event: event["time"]))
    whole = same_check(path, "--property=linearizable,regular,bounded-staleness")
    assert [result["verdict"] for result in whole["results"]][:2] == ["violated", "violated"]


def test_each_file_of_a_folder_has_its_own_result() -> None:
    assert {result["verdict"] for result in same_check(TESTDATA / "histories/generated")["results"]} == {
        "holds",
        "violated",
    }


def test_files_of_clients_are_merged(tmp_path: Path) -> None:
    rows = operations(300, 10, stale=2)
    for odd in [False, True]:
        write(tmp_path / f"{odd}.jsonl", [row for row in rows if (int(row["process"][-1]) % 2 == 1) == odd])
    [ours], [theirs] = (run("check", tmp_path, "--merge")["results"] for run in (split, embedded))
    assert (ours["fingerprint"], ours["operations"], ours["input"]) == tuple(
        theirs[name] for name in ["fingerprint", "operations", "input"]
    )
    places = [[op["place"] for each in of["counterexamples"] for op in each["operations"]] for of in (ours, theirs)]
    assert places[0] == places[1] != []


def test_files_with_one_name_are_different_clients(tmp_path: Path) -> None:
    for at, functions in enumerate([["acquire", "release"], ["acquire"], ["release"]]):
        (tmp_path / f"n{at}").mkdir()
        write(tmp_path / f"n{at}/h.jsonl", [step(2 * at + i, f, "lock") for i, f in enumerate(functions)])
    assert "n2/h.jsonl:0" in same_merged_violation(tmp_path, "--model=owner-mutex")


def test_a_process_is_named_after_its_file_in_every_partition(tmp_path: Path) -> None:
    write(tmp_path / "a.jsonl", [step(0, "put", "x", input=1), step(1, "get", "x", output=None)])
    write(tmp_path / "b.jsonl", [step(2, "put", "y", input=1)])
    assert same_merged_violation(tmp_path) == {"a.jsonl:0"}


def test_files_without_processes_are_one_client_each(tmp_path: Path) -> None:
    for name, row in [("a", step(0, "put", "x", input=1)), ("b", step(1, "get", "x", output=None))]:
        del row["process"]
        write(tmp_path / f"{name}.jsonl", [row])
    assert same_merged_violation(tmp_path) == {"a.jsonl:client", "b.jsonl:client"}


def test_the_histories_of_an_archive_are_merged(tmp_path: Path) -> None:
    with tarfile.open(tmp_path / "run.tar", "w") as archive:
        for name, row in [("a.jsonl", step(0, "put", "x", input=1)), ("b.jsonl", step(1, "get", "x", output=None))]:
            archive.add(write(tmp_path / name, [row]), name)
    assert same_merged_violation(tmp_path / "run.tar") == {"a.jsonl:0", "b.jsonl:0"}


def test_false_is_a_refusal_only_if_no_key_has_booleans(tmp_path: Path) -> None:
    rows = [step(1, "enqueue", "jobs", input=1, output=False), step(2, "dequeue", "jobs", output=None)]
    rows += [step(3, "enqueue", "jobs", input=2), step(4, "dequeue", "jobs", output=2)]
    path = write(tmp_path / "h.jsonl", rows)
    assert [run("check", path)["verdict"] for run in (embedded, split)] == ["unknown", "unknown"]
    assert same_check(path, "--unknown-fields=warn")["verdict"] == "holds"
    path = write(tmp_path / "h.jsonl", [step(0, "enqueue", "flags", input=True), *rows])
    assert [run("check", path)["verdict"] for run in (embedded, split)] == ["unknown", "unknown"]
    assert embedded("check", path, UNCHECKED)["verdict"] == "violated"
    assert "`enqueue` returns false" in error(split("check", path, UNCHECKED))


def test_an_unread_field_or_result_in_any_range_makes_the_verdict_unknown(tmp_path: Path) -> None:
    puts = [step(at, "put", f"k{at}", input=at) for at in range(900)]
    path = write(tmp_path / "field.jsonl", [*puts, step(900, "put", "k0", input=7, applied=False)])
    [ours], [theirs] = (run("check", path)["results"] for run in (split, embedded))
    assert (ours["verdict"], ours["cause"]) == ("unknown", theirs["cause"])
    assert "line 901" in str(ours["cause"])
    # The results of each key alone are constant.
    pushes = [step(at, "push", f"k{at}", input=at, output="done" if at < 900 else "full") for at in range(901)]
    [result] = split("check", write(tmp_path / "result.jsonl", pushes), "--model=stack")["results"]
    assert result["verdict"] == "unknown"
    assert "results=unchecked" in str(result["cause"])


def test_a_delete_that_returned_false_on_one_key_counts_for_all(tmp_path: Path) -> None:
    deletes = [step(at, "delete", f"k{at}", output=at > 0) for at in range(12)]
    [result] = same_check(write(tmp_path / "h.jsonl", deletes))["results"]
    assert (result["verdict"], len(result["counterexamples"])) == ("violated", 11)


def test_a_boolean_is_noticed_among_values_of_many_shapes(tmp_path: Path) -> None:
    items: list[object] = [None, True, False, -1, 0, 1, 0.5, "ok", "a", [], {}]
    values = [[a, b, c] for a in items for b in items for c in items]
    rows = [step(at, "enqueue", f"k{at}", input=value) for at, value in enumerate([*values, True])]
    path = write(tmp_path / "h.jsonl", [*rows, step(len(rows), "enqueue", "jobs", input=1, output=False)])
    engine = [f"--engine={word}" for word in [sys.executable, ENGINE]]
    command = [causet.executable(), "cluster", *engine, "check", path, "--model=fifo-queue", "--partitions=3"]
    assert "`enqueue` returns false" in error(report([*command, UNCHECKED]))


def test_a_pending_write_of_null_is_refused_if_null_is_written(tmp_path: Path) -> None:
    pending = {"process": 1, "f": "put", "key": "jobs", "input": None, "call": 20, "status": "info"}
    rows = [step(1, "put", "jobs", input=1), pending, step(3, "get", "jobs", output=None)]
    assert same_check(write(tmp_path / "h.jsonl", rows))["verdict"] == "unknown"
    path = write(tmp_path / "h.jsonl", [step(0, "put", "flags", input=None), *rows])
    assert embedded("check", path)["verdict"] == "holds"
    assert "a `put` of null never returned" in error(split("check", path))


def test_a_pending_change_that_takes_no_value_is_checked(tmp_path: Path) -> None:
    pending = {"process": 1, "f": "acquire", "key": "b", "call": 20, "status": "info"}
    path = write(tmp_path / "h.jsonl", [step(0, "acquire", "a"), pending])
    assert same_check(path, "--model=mutex")["verdict"] == "holds"


@pytest.mark.parametrize(("stale", "verdict"), [(0, "unknown"), (2, "violated")])
def test_one_initial_value_must_explain_all_partitions(tmp_path: Path, stale: int, verdict: str) -> None:
    assert same_check(write(tmp_path / "h.jsonl", operations(300, 20, stale, initial=0)))["verdict"] == verdict


def test_keys_that_begin_with_different_values_may_not_have_been_emptied(tmp_path: Path) -> None:
    rows = [{"process": 1, "f": "get", "key": at, "output": at, "call": 2 * at, "return": 2 * at + 1} for at in (1, 2)]
    assert same_check(write(tmp_path / "h.jsonl", rows), "--model=kv")["verdict"] == "unknown"


def test_a_damaged_line_is_reported_with_its_place_in_the_file(tmp_path: Path) -> None:
    path = write(tmp_path / "h.jsonl", operations(600, 20))
    lines = path.read_text().splitlines(keepends=True)
    path.write_text("".join([*lines[:499], lines[499][:30] + "\n", *lines[500:]]))
    assert "line 500" in same_check(path)["results"][0]["cause"]["detail"]
    assert same_check(path, "--lenient")["code"] in (0, 1)
    assert same_check(path, "--strict")["code"] == 2


def test_nothing_to_check_does_not_pass(tmp_path: Path) -> None:
    assert same_check(write(tmp_path / "h.jsonl", []))["code"] == 4
    write(tmp_path / "other.jsonl", operations(100, 5))
    assert same_check(tmp_path)["code"] == 4
    assert same_check(tmp_path / "missing.jsonl")["code"] == 2


def test_workers_use_the_configuration_of_the_driver(tmp_path: Path) -> None:
    rows = [{"where" if name == "key" else name: row[name] for name in row} for row in operations(300, 10, stale=1)]
    write(tmp_path / "h.jsonl", rows)
    (tmp_path / "causet.toml").write_text('[history]\nkey = "where"\n')
    assert same_check("h.jsonl", cwd=tmp_path)["results"][0]["partitions"] == 10


def test_a_hot_key_is_named(tmp_path: Path) -> None:
    rows = [{"process": 1, "f": "get", "key": "hot", "call": 2 * at, "return": 2 * at + 1} for at in range(10_000)]
    rows[-2:] = [rows[-2] | {"f": "put", "input": 1}, rows[-1] | {"output": 1}]
    path = write(tmp_path / "h.jsonl", [*rows, rows[0] | {"key": "cold", "process": 2}])
    engine = [f"--engine={word}" for word in [sys.executable, ENGINE]]
    done = report([causet.executable(), "cluster", *engine, "check", path, "--partitions=3"])
    [remark] = done["remarks"]
    assert done["code"] == 0
    assert '"hot" is hot: it has at least 10,000 of 10,001 operations' in remark["text"]
    assert remark["text"] in done["stderr"]


@pytest.mark.parametrize(
    ("flag", "reason"),
    [
        ("--property=sequential", "`sequential` is not decided by each key alone"),
        ("--property=linearizable,causal", "`causal` is not decided by each key alone"),
        ("--property=serializable", "`serializable` is not decided by each key alone"),
        ("--at-least=regular", "`strongest` is not decided by each key alone"),
        ("--model=bank", "may touch several keys"),
        ("--clock-uncertainty=5ms", "uncertain clocks"),
        ("--fail-fast", "--fail-fast"),
        ("-", "standard input"),
    ],
)
def test_options_that_need_all_keys_are_refused_before_an_engine_starts(flag: str, reason: str) -> None:
    command = [
        causet.executable(),
        "cluster",
        "--engine=no-such-engine",
        "check",
        TESTDATA / "histories/generated/kv",
        flag,
    ]
    assert reason in error(report(command))


@pytest.mark.parametrize(
    ("last", "reason"),
    [
        ({"f": "txn", "input": [["w", "k1", 1]], "output": [["w", "k1", 1]]}, "transactions tie keys together"),
        ({"f": "put", "key": "k1", "input": 1, "output": 7}, "results=previous"),
    ],
)
def test_one_operation_at_the_end_can_forbid_the_split(tmp_path: Path, last: Json, reason: str) -> None:
    rows = [*operations(600, 20), {"process": "c0", "call": 90_000, "return": 90_001, **last}]
    assert reason in error(split("check", write(tmp_path / "h.jsonl", rows)))


def test_traces_are_not_checked_and_filters_are_not_ignored() -> None:
    assert "extracted from all traces" in error(split("check", INCIDENT))
    arguments = ["analyze", INCIDENT, "--service=rides", "--limit=0"]
    assert_same_analysis(split(*arguments), embedded(*arguments))
    assert "--trace-id" in error(split("analyze", INCIDENT, "--trace-id=e6256fa2"))


def test_traces_beside_a_history_are_named_and_can_be_ignored(tmp_path: Path) -> None:
    write(tmp_path / "h.jsonl", operations(100, 5, stale=1))
    (tmp_path / INCIDENT.name).write_bytes(INCIDENT.read_bytes())
    message = error(split("check", tmp_path))
    assert f"{INCIDENT.name} has traces" in message
    assert "--ignore" in message
    assert split("check", tmp_path, "--ignore=*.zst")["verdict"] == "violated"


@pytest.mark.parametrize("verb", ["check", "analyze"])
@pytest.mark.parametrize(
    ("fault", "reason"),
    [
        ("lose-block", "lost or repeated data"),
        ("misplace-block", "the cluster"),
        ("repeat-block", "received a block twice"),
        ("damage-block", "causet worker failed in task 2 with exit code 2: a damaged block"),
        ("lose-reply", "lost or repeated tasks"),
        ("repeat-reply", "lost or repeated tasks"),
        ("die", "the connection to the cluster ended"),
    ],
)
def test_a_fault_of_the_cluster_is_never_a_verdict(tmp_path: Path, verb: str, fault: str, reason: str) -> None:
    path = write(tmp_path / "h.jsonl", operations(100, 20))
    if verb == "analyze":
        ids = [{"traceId": f"{at:032x}", "spanId": f"{at:016x}", "name": "GET"} for at in range(1, 30)]
        write(path, [{"resourceSpans": [{"scopeSpans": [{"spans": ids}]}]}])
    assert reason in error(split(verb, path, fault=fault))


@pytest.mark.parametrize(("script", "ending"), [("exit 0", "exit code 0"), ("kill -9 $$", "signal 9")])
def test_a_worker_that_ends_early_fails_its_task(tmp_path: Path, script: str, ending: str) -> None:
    binary = tmp_path / "causet"
    binary.write_text(f"#!/bin/sh\n{script}\n")
    binary.chmod(0o755)
    with pytest.raises(RuntimeError, match=ending):
        list(spark.run_task(str(binary), 1, b"", 0, [bytes(1 << 20)]))


def test_an_incident_has_the_same_findings_and_causes(tmp_path: Path) -> None:
    lines = tmp_path / "traces.jsonl"
    subprocess.run([causet.executable(), "convert", INCIDENT, f"--to=otlp-json={lines}"], check=True)
    assert lines.stat().st_size > 2 << 20
    for arguments in [[lines, "--fail-on=high"], [INCIDENT, "--reference", TESTDATA / "normal"]]:
        whole = embedded("analyze", *arguments, "--limit=0")
        assert whole["root_causes"][0]["service"] == "postgresql"
        assert_same_analysis(split("analyze", *arguments, "--limit=0"), whole)


@pytest.mark.slow
def test_a_sample_is_declared_and_leaves_the_totals_alone() -> None:
    sampled, whole = split("analyze", INCIDENT, "--sample=4000"), embedded("analyze", INCIDENT)
    assert sampled["summary"] == whole["summary"]
    assert sampled["root_causes"][0]["service"] == whole["root_causes"][0]["service"]
    assert sum(interval["traces"] for interval in sampled["timeline"]["intervals"]) < 0.7 * whole["summary"]["traces"]
    assert "% of the traces" in sampled["remarks"][0]["text"]


def same_causes(*arguments: object, partitions: int = 3) -> list[Json]:
    """The sample has too few traces to show anything."""
    arguments = ("analyze", *arguments, "--fail-on=high")
    sampled, whole = split(*arguments, "--sample=100", partitions=partitions), embedded(*arguments)
    decided = ["rank", "service", "instance", "operation", "score", "confidence", "evidence"]
    ours, theirs = ([[cause.get(field) for field in decided] for cause in of["root_causes"]] for of in (sampled, whole))
    assert (ours, sampled["compared"], sampled["code"]) == (theirs, whole["compared"], whole["code"])
    return list(whole["root_causes"])


@pytest.mark.parametrize("reference", [[], ["--reference", TESTDATA / "normal"]])
@pytest.mark.parametrize("incident", ["locked-table", "refused-connections"])
@pytest.mark.slow
def test_all_traces_decide_the_causes_however_small_the_sample(incident: str, reference: list[object]) -> None:
    assert same_causes(TESTDATA / f"rides/{incident}.jsonl.zst", *reference)


def span(process: str, trace: int, start_ms: int, ms: int = 10, **fields: object) -> Json:
    """A line with one span. `process` is a service, or `service/instance`."""
    start = (10**12 + start_ms) * 10**6
    own = {"traceId": f"{trace:032x}", "spanId": f"{trace:016x}", "name": "order", "kind": 2}
    own |= {"startTimeUnixNano": start, "endTimeUnixNano": start + (ms + trace % 3) * 10**6, **fields}
    names = zip(["service.name", "service.instance.id"], process.split("/"), strict=False)
    resource = {"attributes": [{"key": key, "value": {"stringValue": name}} for key, name in names]}
    return {"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": [own]}]}]}


def test_the_waits_of_messages_between_traces_decide_the_cause(tmp_path: Path) -> None:
    rows = []
    for at in range(1, 401):
        wait, link = (800 if at > 300 else 2) + at % 3, {"traceId": f"{at:032x}", "spanId": f"{at:016x}"}
        rows += [span("shop", at, 1000 * at, kind=4), span("mail", 1000 + at, 1000 * at + wait, kind=5, links=[link])]
        rows.append(span("search", 2000 + at, 1000 * at))
    assert same_causes(write(tmp_path / "t.jsonl", rows))[0]["service"] == "mail"


@pytest.mark.slow
def test_slow_requests_count_that_a_sampler_kept_with_a_higher_chance(tmp_path: Path) -> None:
    rows = [span("pay", 1 + at, 160 * at, traceState="ot=th:fd70a3d70a3d71") for at in range(600)]
    rows += [span("pay", 1000 + at, 80_000 + 8 * at, 900, traceState="ot=th:0") for at in range(2000)]
    assert same_causes(write(tmp_path / "t.jsonl", rows), partitions=24)[0]["service"] == "pay"


@pytest.mark.slow
def test_an_instance_is_named_although_few_partitions_have_its_peer(tmp_path: Path) -> None:
    rows = [span("web", 1 + at, 250 * at) for at in range(400)]
    rows += [span(f"pay/p{at % 2}", 1000 + at, 2600 * at, [900, 10][at % 2]) for at in range(30)]
    assert same_causes(write(tmp_path / "t.jsonl", rows), partitions=24)[0]["instance"] == "p0"


@pytest.mark.slow
def test_a_callee_is_blamed_although_few_partitions_have_seen_it_answer(tmp_path: Path) -> None:
    rows = [span("web", 1 + at, 250 * at) for at in range(400)]
    for at in range(40):
        rows.append(span("shop", 1000 + at, 2500 * at, kind=3, status={"code": 2 if at >= 20 else 0}))
        if at < 20:
            rows.append(span("pay", 1000 + at, 2500 * at + 1, 5, spanId="f" * 16, parentSpanId=f"{1000 + at:016x}"))
    assert same_causes(write(tmp_path / "t.jsonl", rows), partitions=24)[0]["service"] == "pay"


@pytest.mark.slow
def test_the_servers_of_webhooks_are_no_suspects_although_each_partition_has_few(tmp_path: Path) -> None:
    def hooks(name: str, first: int, failing: int) -> Path:
        def hook(at: int) -> Json:
            url = [{"key": "url.full", "value": {"stringValue": f"https://c{at % 25}.example.com/hook"}}]
            return span("api", at, 100 * at, kind=3, attributes=url, status={"code": 2 * (at % 7 < failing)})

        return write(tmp_path / name, [hook(at) for at in range(first, first + 400)])

    causes = same_causes(hooks("now.jsonl", 1000, 2), "--reference", hooks("normal.jsonl", 1, 0), partitions=24)
    assert [cause["service"] for cause in causes] == ["api"]


@pytest.mark.parametrize("reference", [[], ["--reference", TESTDATA / "normal"]])
@pytest.mark.slow
def test_a_partial_sample_passes_a_gate(reference: list[object]) -> None:
    calm = split("analyze", TESTDATA / "normal", *reference, "--fail-on=high", "--sample=100")
    assert (calm["verdict"], calm["root_causes"]) == ("holds", [])


@pytest.mark.parametrize("fault", ["lose-late", "lose-steps", "lose-answer"])
def test_what_is_lost_between_rounds_is_an_error(fault: str) -> None:
    assert "lost or repeated data" in error(split("analyze", INCIDENT, "--sample=100", fault=fault))


@pytest.mark.parametrize("detector", ["queueing", "two-leaders", "stale-leader-reads", "clock-disagreement"])
def test_traces_that_belong_together_are_counted_together(detector: str) -> None:
    path = TESTDATA.parent / f"crates/analyses/src/detect/examples/{detector}.firing.json"
    whole = embedded("analyze", path, "--limit=0")
    assert detector in [finding["rule"] for finding in whole["findings"]]
    assert_same_analysis(split("analyze", path, "--limit=0"), whole)


def test_ids_in_names_are_replaced_although_no_partition_has_enough(tmp_path: Path) -> None:
    spans = [{"traceId": f"{at:032x}", "spanId": f"{at:016x}", "name": f"GET /users/{at}"} for at in range(1, 41)]
    path = write(tmp_path / "t.jsonl", [{"resourceSpans": [{"scopeSpans": [{"spans": spans}]}]}])
    assert [row["operation"] for row in split("analyze", path)["operations"]] == ["GET /users/{id}"]


def test_the_command_explains_itself() -> None:
    def run(*arguments: str) -> subprocess.CompletedProcess[str]:
        command = [sys.executable, "-m", "causet.spark", *arguments]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    assert (run().returncode, run("gate").returncode, run("check", "h", "--conf=x").returncode) == (2, 2, 2)
    assert "--master" in run("--help").stdout
    assert "--partitions" in run("check", "--help").stdout


REGISTER = """
def initial():
    return None

def step(value, op):
    assert op.fields["region"] == "north", op.fields
    if op.function == "put":
        return [op.input]
    return [value] if op.unknown or op.output == value else []
"""


@pytest.mark.slow
def test_each_partition_runs_a_model_of_the_users(tmp_path: Path) -> None:
    rows = [row | {"region": "north"} for row in operations(600, 12, stale=2)]
    history, model = write(tmp_path / "history.jsonl", rows), tmp_path / "register.py"
    model.write_text(REGISTER)
    [result] = same_check(history, "--model", model)["results"]
    assert (result["model"], len(result["counterexamples"])) == ("register.py", 2)
    write(history, [*rows, step(9000, "get", "k5", output=0, region="south")])
    assert "AssertionError: {'region': 'south'}" in error(split("check", history, "--model", model))
    model.write_text(f"{REGISTER}def partition(op): return None")
    assert "has its own `partition`" in error(split("check", history, "--model", model))
