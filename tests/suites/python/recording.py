"""Runs a copy of an application under the gate, and reads what the recorder wrote."""

import json
import os
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

TIMEOUT_SECONDS = 300

# The fields of an OTLP span, together with its attributes.
Span = dict[str, Any]


def flatten(span: dict[str, Any]) -> Span:
    return span | {pair["key"]: next(iter(pair["value"].values())) for pair in span["attributes"]}


@dataclass
class Request:
    root: Span
    statements: list[Span]

    @property
    def test(self) -> str:
        return self.root.get("test.case.name", "")

    def outline(self) -> str:
        """Numbers the transactions, with 0 for autocommit, and marks failures: `SELECT/0 INSERT/1! ROLLBACK/1`."""
        numbers = {"autocommit": 0}
        words = []
        for span in self.statements:
            number = numbers.setdefault(span["causet.db.transaction"], len(numbers))
            words.append(f"{span['name']}/{number}{'!' if 'status' in span else ''}")
        return " ".join(words)


class Recording:
    def __init__(self, folder: Path, app: str, command: str, exit_code: int = 0, **variables: str) -> None:
        self.project = folder / app
        shutil.copytree(Path(__file__).parent / "apps" / app, self.project)

        # The marker tells the suite's result apart from the gate's verdict.
        result = subprocess.run(
            [os.environ["CAUSET_BIN"], "gate", "--run", "--", "sh", "-c", f"{command} && touch passed"],
            cwd=self.project,
            env=os.environ | variables,
            capture_output=True,
            text=True,
            timeout=TIMEOUT_SECONDS,
        )
        self.output = result.stdout + result.stderr
        assert (self.project / "passed").exists(), self.output
        assert result.returncode == exit_code, self.output

        self.requests: list[Request] = []
        for file in self.project.glob("causet-gate/traces/**/*.jsonl"):
            for line in file.read_bytes().splitlines():
                scope = json.loads(line)["resourceSpans"][0]["scopeSpans"][0]
                assert scope["scope"]["name"] == "causet.recorder"
                root, *statements = map(flatten, scope["spans"])
                assert all(span["parentSpanId"] == root["spanId"] for span in statements)
                self.requests.append(Request(root, statements))

    def of(self, test: str) -> Request:
        (request,) = [request for request in self.requests if request.test == test]
        return request

    def source(self, span: Span) -> str:
        lines = (self.project / span["code.file.path"]).read_text().splitlines()
        return lines[int(span["code.line.number"]) - 1].strip()
