"""The JSON report as dataclasses. Fields have the names and meanings that `causet generate schema` documents."""

import dataclasses
import functools
import types
import typing
import warnings
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Literal

Verdict = Literal["holds", "violated", "unknown", "empty", "error"]
Severity = Literal["low", "medium", "high", "critical"]


class CausetWarning(UserWarning):
    """A history holds, but that may say less than it seems to."""


@dataclass(frozen=True)
class Cause:
    """Why a verdict is unknown, or a result incomplete."""

    kind: str
    detail: str


@dataclass(frozen=True)
class Operation:
    """An operation of a counterexample."""

    index: int
    process: str
    f: str
    key: Any
    input: Any
    output: Any
    status: Literal["ok", "fail", "info"]
    call_ns: int | None
    return_ns: int | None
    span_id: str | None


@dataclass(frozen=True)
class Reason:
    """A step of an explanation. `from_` and `to` are the `index` of operations."""

    kind: str
    text: str
    from_: int
    to: int | None


@dataclass(frozen=True)
class Conclusion:
    """What went wrong: the id of the anomaly, such as `stale-read`, and the evidence in one line."""

    anomaly: str
    text: str


@dataclass(frozen=True)
class Counterexample:
    """Operations that violate the property together. `partition` is their key."""

    partition: Any
    minimal: bool
    failed_at: int | None
    operations: tuple[Operation, ...]
    because: tuple[Reason, ...]
    fingerprint: str
    conclusion: Conclusion | None = None


@dataclass(frozen=True)
class Level:
    """The verdict on one consistency level, for the property `strongest`."""

    level: str
    verdict: Verdict


@dataclass(frozen=True)
class CheckResult:
    """The verdict on one history and one property."""

    input: str
    property: str
    model: str
    verdict: Verdict
    operations: int
    pending: int
    partitions: int
    cause: Cause | None
    counterexamples: tuple[Counterexample, ...]
    levels: tuple[Level, ...] = ()


@dataclass(frozen=True)
class Remark:
    """A warning or an assumption about an input."""

    input: str
    kind: str
    text: str


@dataclass(frozen=True)
class Summary:
    """The totals of the traces."""

    spans: int
    traces: int
    services: int
    errors: int
    start_ns: int
    end_ns: int


@dataclass(frozen=True)
class Finding:
    """A problem that the detector `rule` found in `count` spans, with the clearest example."""

    id: str
    rule: str
    severity: Severity
    title: str
    service: str
    operation: str
    count: int
    trace_id: str
    span_id: str
    fingerprint: str


@dataclass(frozen=True)
class RootCause:
    """A suspected service; rank 1 is the most likely."""

    rank: int
    service: str
    operation: str | None
    instance: str | None
    confidence: Literal["low", "medium", "high"]
    fault: str | None
    reason: str
    onset_ns: int | None
    waiting: tuple[str, ...]


@dataclass(frozen=True)
class OperationStats:
    """The calls of one operation of a service."""

    service: str
    operation: str
    count: int
    errors: int
    p50_ns: int
    p90_ns: int
    p99_ns: int
    max_ns: int
    self_total_ns: int


@dataclass(frozen=True)
class Report:
    """The result of `check` or `analyze`. `verdict` is None if nothing was judged, as for traces without `fail_on`."""

    verdict: Verdict | None
    headline: str
    cause: Cause | None
    results: tuple[CheckResult, ...]
    summary: Summary | None
    findings: tuple[Finding, ...]
    root_causes: tuple[RootCause, ...]
    exit_code: int
    text: str = field(repr=False)
    """The report for people, with the counterexamples."""
    json: Mapping[str, Any] = field(repr=False)
    """The whole JSON report, including the fields that have no attribute here."""
    operations: tuple[OperationStats, ...] = ()
    remarks: tuple[Remark, ...] = ()

    def __str__(self) -> str:
        return self.text

    def __bool__(self) -> typing.NoReturn:
        # Otherwise `assert causet.check(...)` would pass for every verdict.
        raise TypeError("a report is neither true nor false; call assert_holds(), or compare its verdict")

    def assert_holds(self) -> None:
        """Raises `AssertionError` with the report unless the verdict is `holds`.

        A history that tested nothing is `unknown`.
        If it passes, each warning of the report is issued as a `CausetWarning`.
        """
        __tracebackhide__ = True
        if self.verdict != "holds":
            raise AssertionError(f"expected the verdict holds, got {self.verdict}:\n{self.text}")
        self._warn()

    def _assert_accepted(self) -> None:
        """`assert_holds` after `check --assertion`, where only the exit code says whether a violation is known."""
        __tracebackhide__ = True
        if self.exit_code != 0:
            raise AssertionError(
                f"expected the verdict holds or only known violations, got {self.verdict}:\n{self.text}"
            )
        self._warn()

    def _warn(self) -> None:
        for remark in self.remarks:
            if remark.kind == "warning":
                warnings.warn(f"{remark.input}: {remark.text}", CausetWarning, stacklevel=3)


def parse(document: Mapping[str, Any], text: str, exit_code: int) -> Report:
    """Converts a JSON report. Unknown fields are left out, since later versions may add some."""
    report: Report = _convert(Report, {**document, "json": document, "text": text, "exit_code": exit_code})
    return report


@functools.cache
def _field_types(record: type) -> dict[str, Any]:
    return typing.get_type_hints(record)


def _convert(annotation: Any, value: Any) -> Any:
    origin, arguments = typing.get_origin(annotation), typing.get_args(annotation)
    if value is None:
        return None
    if origin is tuple:
        return tuple(_convert(arguments[0], item) for item in value)
    if origin is types.UnionType:  # All unions are `X | None`.
        return _convert(arguments[0], value)
    if isinstance(annotation, type) and dataclasses.is_dataclass(annotation):
        fields = ((name, name.removesuffix("_"), hint) for name, hint in _field_types(annotation).items())
        return annotation(**{name: _convert(hint, value[key]) for name, key, hint in fields if key in value})
    return value
