"""Runs the command `causet` and reads its report."""

import importlib.metadata
import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

from causet._report import Report, Severity, parse
from causet._values import encode

StrPath = str | os.PathLike[str]

# Passed, violated, inconclusive, nothing to check.
_EXIT_CODES_WITH_A_RESULT = (0, 1, 3, 4)

_HOW_TO_CONFIGURE = (
    'note: a causet.toml is read only if you name it, with config="causet.toml" in the call '
    "or in the marker @pytest.mark.causet(…)\n"
)


class CausetError(Exception):
    """The command is missing, or gave no result: an input is unreadable, an option is wrong, or a model failed."""


def executable() -> str:
    """The path of the command: `$CAUSET_BIN`, else the one installed with this package, else the one on `PATH`."""
    if chosen := os.environ.get("CAUSET_BIN"):
        return chosen
    try:
        installed = importlib.metadata.files("causet") or []
    except importlib.metadata.PackageNotFoundError:
        installed = []
    for file in installed:
        if file.name in ("causet", "causet.exe"):
            # `pip install --target` moves the command after recording its place.
            path = Path(file.locate()).resolve()
            if path.is_file():
                return str(path)
    if found := shutil.which("causet"):
        return found
    raise CausetError("the command causet is not on PATH; install it, or set CAUSET_BIN to its path")


def check(
    *inputs: StrPath,
    model: StrPath | None = None,
    model_command: str | Sequence[StrPath] | None = None,
    property: str | Sequence[str] = (),
    model_options: Mapping[str, object] | None = None,
    timeout: float | None = None,
    config: StrPath | None = None,
    args: Sequence[str] = (),
) -> Report:
    """Checks histories in files or folders, as `causet check` does.

    `model` is the id of a built-in model, or the path of a Python file with one. `model_command` is a program that is
    the model instead, as a command line or a list of its words.

    By default the model is inferred and the property is `linearizable`. After `timeout` seconds, unfinished results are
    unknown. A `causet.toml` is read only if `config` names it. `args` are further flags of the command.
    """
    flags = [] if model is None else [f"--model={os.fspath(model)}"]
    if model_command is not None:
        if not isinstance(model_command, str):
            model_command = shlex.join(os.fspath(word) for word in model_command)
        flags.append(f"--model-command={model_command}")
    flags += [f"--property={name}" for name in ([property] if isinstance(property, str) else property)]
    flags += [f"--model-option={name}={encode(value)}" for name, value in (model_options or {}).items()]
    return _run("check", inputs, [*flags, *args], timeout, config)


def analyze(
    *inputs: StrPath,
    reference: StrPath | Sequence[StrPath] = (),
    fail_on: Severity | None = None,
    limit: int = 0,
    timeout: float | None = None,
    config: StrPath | None = None,
    args: Sequence[str] = (),
) -> Report:
    """Analyzes traces in files or folders, as `causet analyze` does.

    `reference` has traces of normal operation. With `fail_on`, the report has a verdict: violated if a finding is at
    least so severe. `limit` is the maximum number of rows in each table; 0 means all. The rest is as for `check`.
    """
    references = [reference] if isinstance(reference, str | os.PathLike) else reference
    flags = [f"--limit={limit}", *(f"--reference={os.fspath(path)}" for path in references)]
    flags += [] if fail_on is None else [f"--fail-on={fail_on}"]
    return _run("analyze", inputs, [*flags, *args], timeout, config)


def _run(
    verb: str, inputs: Sequence[StrPath], flags: Sequence[str], timeout: float | None, config: StrPath | None
) -> Report:
    command = [executable(), verb, "--color=never", *flags]
    command.append("--no-config" if config is None else f"--config={os.fspath(config)}")
    if timeout is not None:
        command.append(f"--timeout={timeout:.6f}s")
    with tempfile.TemporaryDirectory(prefix="causet-") as folder:
        path = Path(folder, "report.json")
        command += ["--report=text", f"--report=json={path}", "--", *(os.fspath(input) for input in inputs)]
        try:
            done = subprocess.run(
                command,
                stdin=subprocess.DEVNULL,
                capture_output=True,
                encoding="utf-8",
                errors="replace",
                check=False,
                # A model gets the packages of the test that names it.
                env={"CAUSET_PYTHON": sys.executable, **os.environ},
            )
        except OSError as error:
            raise CausetError(f"can't run {command[0]}: {error}") from error
        output = done.stdout + done.stderr
        if config is None and _advises_settings(output):
            output += _HOW_TO_CONFIGURE
        if done.returncode in _EXIT_CODES_WITH_A_RESULT and path.exists():
            return parse(json.loads(path.read_bytes()), output, done.returncode)
    raise CausetError(f"causet {verb} gave no result (exit code {done.returncode}): {output.strip()}")


def _advises_settings(output: str) -> bool:
    """Whether the command refers to its configuration, by the name of the file or by the table for histories."""
    return "causet.toml" in output or "[history" in output
