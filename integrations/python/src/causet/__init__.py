"""Records histories in tests, checks them against consistency models, and analyzes traces.

`Recorder` collects the operations of a test's clients. `check` and `analyze` run the command `causet` on files and
return a `Report`. `instrument_databases` records what `causet races` needs to know about SQL statements,
and `instrument_redis` the commands and results of Redis clients.
"""

from causet._command import CausetError, analyze, check, executable
from causet._databases import instrument_databases
from causet._recorder import Call, Client, Fault, Recorder
from causet._redis import instrument_redis
from causet._report import (
    Cause,
    CausetWarning,
    CheckResult,
    Conclusion,
    Counterexample,
    Finding,
    Level,
    Operation,
    OperationStats,
    Reason,
    Remark,
    Report,
    RootCause,
    Severity,
    Summary,
    Verdict,
)
from causet._values import RecordingError

__all__ = [
    "Call",
    "Cause",
    "CausetError",
    "CausetWarning",
    "CheckResult",
    "Client",
    "Conclusion",
    "Counterexample",
    "Fault",
    "Finding",
    "Level",
    "Operation",
    "OperationStats",
    "Reason",
    "Recorder",
    "RecordingError",
    "Remark",
    "Report",
    "RootCause",
    "Severity",
    "Summary",
    "Verdict",
    "analyze",
    "check",
    "executable",
    "instrument_databases",
    "instrument_redis",
]
