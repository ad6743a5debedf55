"""Uses of psycopg 2 and 3 for on_postgres.py, in a process of their own, since hooks can't be removed.

`driver_cases.py never|first|last` says when `instrument_databases()` is called, relative to the stock instrumentations.
It prints, for each case, what the application saw and the spans.
"""

import asyncio
import json
import os
import random
import sys
import weakref
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Any

import psycopg
import psycopg2
import psycopg2.extras
from opentelemetry import trace
from opentelemetry.instrumentation.psycopg import PsycopgInstrumentor
from opentelemetry.instrumentation.psycopg2 import Psycopg2Instrumentor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

import causet

URL = os.environ["DATABASE_URL"]
SCHEMA = "DROP TABLE IF EXISTS items; CREATE TABLE items (id int UNIQUE DEFERRABLE INITIALLY DEFERRED, xid bigint)"
THREE_ROWS = "SELECT 'a' AS name, generate_series(1, 3) AS id"
Seen = Iterator[object]


def attempt(action: Callable[..., object], *args: object) -> object:
    try:
        return action(*args)
    except Exception as error:
        return repr(error)


def run(connection: Any, statement: str) -> object:
    cursor = connection.cursor()
    try:
        cursor.execute(statement)
    except connection.Error as error:
        return repr(error)
    return cursor.rowcount, cursor.rownumber, cursor.statusmessage, attempt(cursor.fetchone), attempt(cursor.fetchall)


def results(connection: Any) -> Seen:
    connection.autocommit = True
    for statement in (
        THREE_ROWS,
        "SELECT 'é' AS accounts_id",
        "SELECT 1 AS owner_id, 2 AS id, 3 AS id",
        "SELECT 1 AS total, 2 AS owner_id",
        "SELECT id FROM items",
        "SELECT NULL AS id",
        "SELECT 'a'::bytea AS id",
        "SELECT generate_series(1, 100) AS id",
        "SELECT generate_series(1, 101) AS id",
        "INSERT INTO items VALUES (7) RETURNING id;",
        "UPDATE items SET id = 8 WHERE id = 0",
        "UPDATE items SET id = 8; SELECT 1 AS id",
        "SELECT 1 / 0",
    ):
        yield run(connection, statement)
    connection.cursor().executemany("INSERT INTO items VALUES (%s) RETURNING id", ((n,) for n in (1, 2)))


def oddities(connection: Any) -> Seen:
    # The second row can't be converted, and the application must still get the first.
    yield run(connection, "SELECT * FROM (VALUES (1, date '2000-01-01'), (2, '20000-01-01')) AS t (id, day)")
    yield run(connection, "")
    with connection.cursor("on_server") as cursor:
        cursor.execute(THREE_ROWS)
        yield list(cursor)

    yield attempt(cursor.execute, "SELECT 1")
    cursor = connection.cursor()
    connection.close()
    yield attempt(cursor.execute, "SELECT 1"), attempt(cursor.executemany, "SELECT %s", [[1]])
    yield attempt(connection.commit), attempt(connection.rollback), attempt(connection.close)


def endings(connection: Any) -> Seen:
    yield connection.commit()
    yield run(connection, "SELECT 1"), connection.rollback()
    yield run(connection, "SELECT 1 / 0"), connection.commit()
    yield run(connection, "INSERT INTO items VALUES (1), (1)"), attempt(connection.commit)
    with connection:
        yield run(connection, "SELECT 1")


def closing(connection: Any) -> Seen:
    yield run(connection, "SELECT 1"), connection.close()


def isolation(connection: Any) -> Seen:
    yield run(connection, "SELECT 'set transaction isolation level serializable'"), connection.commit()
    is_new = isinstance(connection, psycopg.Connection)
    connection.isolation_level = psycopg.IsolationLevel.SERIALIZABLE if is_new else "SERIALIZABLE"
    yield run(connection, "SELECT 1"), connection.commit()
    yield run(connection, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"), connection.commit()


def unsampled(connection: Any) -> Seen:
    with trace.use_span(trace.NonRecordingSpan(trace.SpanContext(1, 1, is_remote=True))):
        yield run(connection, THREE_ROWS), connection.commit()


def random_program(connection: Any) -> Seen:
    """Ends with the rows that were committed, grouped by the server's id of their transaction."""
    generator = random.Random(1)
    statements = ["BEGIN", "BEGIN", "COMMIT", "ROLLBACK", "COMMIT AND CHAIN", "ROLLBACK AND CHAIN", "SELECT 1 / 0"]
    for number in range(1000):
        choice = generator.random()
        if choice < 0.6:
            yield run(connection, f"INSERT INTO items VALUES ({number}, txid_current()) RETURNING id")
        elif choice < 0.8:
            yield run(connection, generator.choice(statements))
        elif choice < 0.95:
            yield generator.choice([connection.commit, connection.rollback])()
        else:
            yield attempt(setattr, connection, "autocommit", not connection.autocommit)

    connection.close()
    with psycopg.connect(URL) as other:
        yield sorted(ids for (ids,) in other.execute("SELECT array_agg(id ORDER BY id) FROM items GROUP BY xid"))


def factories(_connection: Any) -> Seen:
    extras: Any = psycopg2.extras
    for factory in (extras.DictCursor, extras.RealDictCursor, extras.NamedTupleCursor):
        connection = psycopg2.connect(URL, cursor_factory=factory)
        extras.register_uuid(conn_or_curs=connection)
        yield isinstance(connection.cursor(), factory), repr(run(connection, THREE_ROWS))

    connection = psycopg2.connect(URL, connection_factory=extras.LoggingConnection)
    connection.initialize(sys.stderr)
    yield isinstance(connection, extras.LoggingConnection), run(connection, THREE_ROWS)
    reference = weakref.ref(connection)
    del connection
    yield reference() is None

    polled = psycopg2.connect(URL, async_=True)
    extras.wait_select(polled)
    cursor = polled.cursor()
    cursor.execute(THREE_ROWS)
    extras.wait_select(polled)
    yield cursor.fetchall()


def blocks(connection: Any) -> Seen:
    with connection.transaction():
        with connection.transaction():
            yield connection.cursor(row_factory=psycopg.rows.dict_row, binary=True).execute(THREE_ROWS).fetchall()
        with suppress(psycopg.DataError), connection.transaction():
            connection.execute("SELECT 1 / 0")
    with connection.transaction():
        yield run(connection, "SELECT 1")
        raise psycopg.Rollback


def pipeline(connection: Any) -> Seen:
    with connection.pipeline():
        cursor = connection.execute(THREE_ROWS)
        connection.commit()
    yield cursor.fetchall()


async def share_a_connection() -> object:
    async with await psycopg.AsyncConnection.connect(URL) as connection:
        async with connection.transaction():
            cursors = await asyncio.gather(*(connection.execute("SELECT %s AS id", [n]) for n in (1, 2)))
        with suppress(asyncio.TimeoutError):
            await connection.execute("SELECT 1")
            await asyncio.wait_for(connection.execute("SELECT pg_sleep(60)"), 0.5)
        await connection.rollback()
        await connection.cursor().executemany("INSERT INTO items VALUES (%s)", [[1], [2]])
        return [await cursor.fetchall() for cursor in cursors]


def tasks(_connection: Any) -> Seen:
    yield asyncio.run(share_a_connection())


def main(when: str) -> None:
    exporter = InMemorySpanExporter()
    provider = TracerProvider()
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    trace.set_tracer_provider(provider)

    if when == "first":
        causet.instrument_databases()
    PsycopgInstrumentor().instrument(capture_parameters=True)
    Psycopg2Instrumentor().instrument(capture_parameters=True)
    if when != "never":
        causet.instrument_databases()

    shared = [results, oddities, endings, closing, isolation, unsampled, random_program]
    outcomes = {}
    for driver, cases in ((psycopg2, [*shared, factories]), (psycopg, [*shared, blocks, pipeline, tasks])):
        for case in cases:
            with psycopg.connect(URL) as connection:
                connection.execute(SCHEMA)
            connection = driver.connect(URL)
            exporter.clear()

            with provider.get_tracer("test").start_as_current_span("request") as request:
                seen = list(case(connection))
                spans = exporter.get_finished_spans()
            connection.close()

            assert all(s.parent == request.get_span_context() and s.kind == trace.SpanKind.CLIENT for s in spans)
            described = [{"ok": span.status.is_ok, **(span.attributes or {})} for span in spans]
            outcomes[f"{driver.__name__} {case.__name__}"] = {"seen": seen, "spans": described}
    json.dump(outcomes, sys.stdout, default=lambda value: value.hex() if isinstance(value, memoryview) else repr(value))


if __name__ == "__main__":
    main(sys.argv[1])
