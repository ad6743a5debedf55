"""The hooks in psycopg 3.

Its blocking and asyncio classes share generators that speak the protocol while the connection is locked. Two of them
are wrapped: `_execute_gen` runs the application's statements, and `_exec_command` the driver's own. They are private,
but no public method sees the savepoints of `transaction()`, or keeps apart the tasks that share a connection.
"""

from collections.abc import Sequence
from contextlib import nullcontext
from inspect import isgeneratorfunction
from typing import Any

import psycopg
from opentelemetry.trace import Tracer
from psycopg.adapt import Transformer
from psycopg.pq import Format

from causet._databases.observer import Observer, Status, Transaction
from causet._tap.patching import Scope, surround
from causet._tap.sql import isolation_in


class Psycopg:
    def status(self, connection: Any) -> Status:
        return Status(connection.pgconn.transaction_status)

    def isolation(self, connection: Any) -> None:
        """The driver's BEGIN is observed, and has the level."""

    def column(self, cursor: Any, index: int) -> Sequence[object]:
        result = cursor.pgresult
        cells = [cell for row in range(result.ntuples) if (cell := result.get_value(row, index)) is not None]
        if result.fformat(index) == Format.TEXT:
            return [cell.decode(cursor.connection.info.encoding) for cell in cells]

        loader = Transformer(cursor.connection).get_loader(result.ftype(index), Format.BINARY)
        return [loader.load(cell) for cell in cells]


class Hooks:
    """Each hook takes the arguments of the method that it surrounds.

    In pipeline mode, a method returns before the server has responded, so there is no outcome to record.
    """

    def __init__(self, observer: Observer) -> None:
        self._observer = observer

    def execute(self, cursor: Any, *_args: Any, **_kwargs: Any) -> Scope:
        return nullcontext() if in_pipeline(cursor.connection) else self._observer.statement(cursor)

    def executemany(self, cursor: Any, *_args: Any, **_kwargs: Any) -> Scope:
        return nullcontext() if in_pipeline(cursor.connection) else self._observer.statement(cursor, is_batch=True)

    def command(self, connection: Any, command: object, *_args: Any, **_kwargs: Any) -> Scope:
        text = command.decode(errors="replace") if isinstance(command, bytes) else ""
        verb = text.partition(" ")[0]
        if verb == "BEGIN":
            self._observer.state(connection).transaction = Transaction(isolation_in(text))
        elif verb in ("COMMIT", "ROLLBACK", "SAVEPOINT", "RELEASE") and not in_pipeline(connection):
            return self._observer.command(connection, text)
        return nullcontext()

    def close(self, connection: Any) -> Scope:
        return self._observer.command(connection, "ROLLBACK")


def in_pipeline(connection: Any) -> bool:
    return not connection.closed and bool(connection.pgconn.pipeline_status)


def install(tracer: Tracer) -> None:
    generators = [getattr(psycopg.Cursor, "_execute_gen", None), getattr(psycopg.Connection, "_exec_command", None)]
    if not all(map(isgeneratorfunction, generators)) or not hasattr(psycopg, "Pipeline"):
        raise ImportError(f"causet.instrument_databases() does not support psycopg {psycopg.__version__}")

    hooks = Hooks(Observer(Psycopg(), tracer))
    for cursor in (psycopg.Cursor, psycopg.AsyncCursor):
        surround(cursor, "_execute_gen", hooks.execute)
        surround(cursor, "executemany", hooks.executemany)
    for connection in (psycopg.Connection, psycopg.AsyncConnection):
        surround(connection, "_exec_command", hooks.command)
        surround(connection, "close", hooks.close)
