"""`check` and `analyze` on the repository's test data, and their types beside the schema of the report."""

import dataclasses
import json
import shutil
import subprocess
import typing
from pathlib import Path
from typing import Any

import pytest

import causet

TESTDATA = Path(__file__).resolve().parents[3] / "testdata"
STALE = TESTDATA / "cli/input/register.jsonl"
INCIDENT = TESTDATA / "rides/locked-table.jsonl.zst"


def test_a_violation_has_its_counterexample() -> None:
    report = causet.check(STALE, timeout=600)
    [result] = report.results
    assert (report.verdict, report.exit_code, result.model) == ("violated", 1, "register")
    [counterexample] = result.counterexamples
    operations = [(op.f, op.input, op.output) for op in counterexample.operations]
    assert operations == [("write", 1, None), ("write", 2, None), ("read", None, 2), ("read", None, 1)]
    shown = report.json["results"][0]["counterexamples"][0]["operations"]
    assert [op["input"] for op in shown if op.get("context")] == [2]
    [refusal] = [reason for reason in counterexample.because if reason.kind == "refused"]
    assert refusal.from_ == counterexample.failed_at
    assert refusal.text in str(report)
    assert report.json["tool"]["name"] == "causet"
    with pytest.raises(AssertionError, match=refusal.text):
        report.assert_holds()
    with pytest.raises(TypeError):
        bool(report)


def test_options_reach_the_command() -> None:
    report = causet.check(STALE, model="cas-register", property=["read-your-writes", "causal"])
    assert [(result.model, result.verdict) for result in report.results] == [
        ("cas-register", "holds"),
        ("cas-register", "violated"),
    ]
    result = causet.check(STALE, property="strongest").results[0]
    assert causet.Level("causal", "violated") in result.levels
    assert causet.check(STALE, args=["--exit-zero"]).exit_code == 0


def test_a_time_limit_gives_no_verdict() -> None:
    report = causet.analyze(INCIDENT, fail_on="critical", timeout=0)
    assert report.cause is not None
    assert (report.verdict, report.cause.kind) == ("unknown", "timeout")


def test_a_configuration_is_read_only_if_it_is_named(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("causet.toml").write_text("not TOML")
    shutil.copy(STALE, "-like a flag.jsonl")
    assert causet.check("-like a flag.jsonl").verdict == "violated"
    with pytest.raises(causet.CausetError, match=r"causet\.toml"):
        causet.check(STALE, config="causet.toml")


def test_errors_are_exceptions(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(causet.CausetError, match="no model `regster`"):
        causet.check(STALE, model="regster")
    with pytest.raises(causet.CausetError, match=r"missing\.jsonl"):
        causet.analyze(tmp_path / "missing.jsonl")
    monkeypatch.setenv("CAUSET_BIN", str(tmp_path / "missing"))
    with pytest.raises(causet.CausetError, match="can't run"):
        causet.check(STALE)


def test_an_analysis_names_the_root_cause() -> None:
    report = causet.analyze(INCIDENT, reference=TESTDATA / "normal/rides.jsonl.zst")
    assert report.summary is not None
    assert (report.verdict, report.summary.services, report.root_causes[0].service) == (None, 9, "postgresql")
    assert len(report.operations) > 15
    assert report.json["compared"] != causet.analyze(INCIDENT).json["compared"]


def test_findings_decide_the_verdict_on_request() -> None:
    report = causet.analyze(TESTDATA / "gate/bad.jsonl", fail_on="low", limit=1)
    assert (report.verdict, len(report.operations)) == ("violated", 1)
    assert "error-status" in [finding.rule for finding in report.findings]


def test_the_types_agree_with_the_schema() -> None:
    schema = json.loads(subprocess.check_output([causet.executable(), "generate", "schema"]))
    scalars = {str: "string", int: "integer", bool: "boolean", type(None): "null"}

    def alternatives(node: dict[str, Any]) -> list[dict[str, Any]]:
        if "$ref" in node:
            return alternatives(schema["$defs"][node["$ref"].split("/")[-1]])
        if choices := node.get("anyOf", node.get("oneOf")):
            return [leaf for choice in choices for leaf in alternatives(choice)]
        return [{**node, "type": kind} for kind in node["type"]] if isinstance(node["type"], list) else [node]

    def compare(hint: Any, nodes: list[dict[str, Any]]) -> None:
        origin, arguments = typing.get_origin(hint), typing.get_args(hint)
        if type(None) in arguments:
            compare(arguments[0], [node for node in nodes if node["type"] != "null"])
        elif origin is typing.Literal:
            assert set(arguments) == {word for node in nodes for word in node.get("enum", [node.get("const")])}
        elif origin is tuple:
            [node] = nodes
            compare(arguments[0], alternatives(node["items"]))
        elif dataclasses.is_dataclass(hint):
            [node] = nodes
            for field in dataclasses.fields(hint):
                name = field.name.removesuffix("_")
                if field.type is not Any and name not in ("exit_code", "text", "json"):
                    assert name in node["required"] or field.default is not dataclasses.MISSING, name
                    compare(field.type, alternatives(node["properties"][name]))
        else:
            assert {node["type"] for node in nodes} == {scalars[hint]}

    compare(causet.Report, [schema])
