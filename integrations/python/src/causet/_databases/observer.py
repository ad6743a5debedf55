"""Follows the transactions of a PostgreSQL connection, and writes what it sees into spans.

The server reports after each statement whether a transaction is open. Boundaries come from that status, so they are
right whether the driver, an ORM or the application began the transaction. Nothing here sends a query.
"""

import logging
import re
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Any, Protocol
from weakref import WeakKeyDictionary

from opentelemetry import trace

from causet._tap import sql
from causet._tap.failures import Contained
from causet._tap.sql import isolation_in

MAX_IDS = 100

# These end a transaction and begin the next, which the server's status does not show.
CHAIN = re.compile(r"\s*(?:commit|end|rollback|abort)\b[\w\s]*?(?:\band\s+chain|;\s*(?:begin|start))\b", re.IGNORECASE)

# Both generations of the semantic conventions.
SERVER_ATTRIBUTES = (
    "db.name",
    "db.namespace",
    "db.system.name",
    "net.peer.name",
    "net.peer.port",
    "server.address",
    "server.port",
)


class Status(IntEnum):
    """libpq's `PGTransactionStatusType`."""

    IDLE = 0
    ACTIVE = 1
    IN_TRANSACTION = 2
    ABORTED = 3
    DISCONNECTED = 4


OPEN = (Status.IN_TRANSACTION, Status.ABORTED)


class Driver(Protocol):
    """What psycopg 2 and 3 do differently."""

    def status(self, connection: Any) -> Status: ...

    def isolation(self, connection: Any) -> str | None:
        """The level of the open transaction, if the driver has set it with a statement that can't be observed."""

    def column(self, cursor: Any, index: int) -> Sequence[object]:
        """The values of a column of the result. The cursor stays before the first row."""


class Transaction(sql.Transaction):
    is_recorded: bool = False
    # The parent of the last statement's span.
    parent: trace.SpanContext | None = None


@dataclass
class ConnectionState:
    transaction: Transaction | None = None
    server: dict[str, Any] = field(default_factory=dict)


class Logged(Contained):
    """The setup line also runs without a gate to report to."""

    def report(self, error: Exception) -> None:
        logging.getLogger("causet").debug("could not %s", self.task, exc_info=error)


contained = Logged("record a statement")


def id_column(names: list[str]) -> int | None:
    if "id" in names:
        return names.index("id")
    # SQLAlchemy selects `accounts.id AS accounts_id`.
    return 0 if names and names[0].endswith("_id") else None


def attributes_of(span: trace.Span) -> Mapping[str, Any]:
    """The spans of the SDK can be read; those that it does not sample can't."""
    return getattr(span, "attributes", None) or {}


def statement_of(span: trace.Span) -> str:
    """The SQL of a span of the driver's instrumentation, and nothing for any other span."""
    scope = getattr(span, "instrumentation_scope", None)
    if scope is None or not scope.name.startswith("opentelemetry.instrumentation.psycopg"):
        return ""
    attributes = attributes_of(span)
    return str(attributes.get("db.query.text") or attributes.get("db.statement") or "")


class Observer:
    """Observes all connections of one driver."""

    def __init__(self, driver: Driver, tracer: trace.Tracer) -> None:
        self._driver = driver
        self._tracer = tracer
        # Weak, because dropping a connection must still close it.
        self._states: WeakKeyDictionary[Any, ConnectionState] = WeakKeyDictionary()

    def state(self, connection: Any) -> ConnectionState:
        return self._states.setdefault(connection, ConnectionState())

    @contextmanager
    def statement(self, cursor: Any, *, is_batch: bool = False) -> Iterator[None]:
        """Surrounds a statement of the application, inside the span that the stock instrumentation has made for it."""
        span = trace.get_current_span()
        text = statement_of(span)
        if self._driver.status(cursor.connection) == Status.IDLE:
            self.state(cursor.connection).transaction = None

        try:
            yield
        finally:
            with contained:
                self._record_transaction(cursor.connection, span, text)

        if text:
            with contained:
                self._record_result(cursor, span, text, is_batch)

    def _record_transaction(self, connection: Any, span: trace.Span, text: str) -> None:
        state = self.state(connection)
        status = self._driver.status(connection)
        if state.transaction is None and status in OPEN:
            state.transaction = Transaction(self._driver.isolation(connection))

        transaction = state.transaction
        if status == Status.IDLE:
            state.transaction = None
        elif CHAIN.match(text):
            state.transaction = Transaction(isolation_in(text))
        elif transaction and status == Status.IN_TRANSACTION:
            transaction.isolation = isolation_in(text) or transaction.isolation

        if not text:
            return
        state.server = {key: value for key, value in attributes_of(span).items() if key in SERVER_ATTRIBUTES}
        if transaction:
            transaction.is_recorded = True
            transaction.parent = getattr(span, "parent", None)
            span.set_attributes(transaction.attributes())
        elif status == Status.IDLE:
            span.set_attributes(sql.AUTOCOMMIT)

    def _record_result(self, cursor: Any, span: trace.Span, text: str, is_batch: bool) -> None:
        # ROLLBACK TO SAVEPOINT gets the same response, and leaves the transaction open.
        has_ended = self._driver.status(cursor.connection) == Status.IDLE or CHAIN.match(text)
        if cursor.statusmessage == "ROLLBACK" and has_ended:
            span.set_attribute("causet.db.rolled_back", True)

        # The count of a script is that of only one of its statements, and a named cursor has fetched nothing yet.
        if sql.may_be_script(text) or getattr(cursor, "name", None) or cursor.rowcount < 0:
            return
        span.set_attribute("db.response.returned_rows", cursor.rowcount)

        if is_batch or cursor.rowcount > MAX_IDS:
            return
        names = [column.name for column in cursor.description or ()]
        index = id_column(names)
        if index is not None:
            values = self._driver.column(cursor, index) if cursor.rowcount else []
            ids = [id_text(value) for value in values if value is not None]
            span.set_attributes({"causet.db.ids": ids, "causet.db.id_column": names[index]})

    @contextmanager
    def command(self, connection: Any, text: str) -> Iterator[None]:
        """Surrounds a COMMIT, a ROLLBACK or a command on a savepoint that the driver sends by itself."""
        before = self._driver.status(connection)
        if text == "COMMIT" and before == Status.ABORTED:
            text = "ROLLBACK"
        start_time = time.time_ns()
        failure: dict[str, str] = {}

        try:
            yield
        except BaseException as error:
            failure = sql.failure_attributes(error)
            raise
        finally:
            if before in OPEN:
                with contained:
                    self._record_command(connection, text, start_time, failure)

    def _record_command(self, connection: Any, text: str, start_time: int, failure: dict[str, str]) -> None:
        state = self.state(connection)
        transaction = state.transaction
        if transaction is None:
            return

        parent = trace.get_current_span()
        if text in ("COMMIT", "ROLLBACK"):
            # psycopg2 ignores commit() if the application has sent BEGIN itself.
            if self._driver.status(connection) in OPEN:
                return
            state.transaction = None
        elif parent.is_recording():
            transaction.is_recorded = True
        if not transaction.is_recorded:
            return

        # A framework may commit after it has left the request's span.
        if not parent.get_span_context().is_valid and transaction.parent:
            parent = trace.NonRecordingSpan(transaction.parent)
        attributes = {"db.system": "postgresql", "db.statement": text, **state.server}
        span = self._tracer.start_span(
            text.split()[0],
            context=trace.set_span_in_context(parent),
            kind=trace.SpanKind.CLIENT,
            attributes=attributes | transaction.attributes() | failure,
            start_time=start_time,
        )
        if failure:
            span.set_status(trace.StatusCode.ERROR, failure["error.type"])
        span.end()


def id_text(value: object) -> str:
    return "\\x" + value.hex() if isinstance(value, bytes | memoryview) else str(value)
