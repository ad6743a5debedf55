"""The hooks in psycopg2.

Its classes are written in C and can't be patched, so connections and cursors become subclasses. Ours come last in the
method resolution order, below the application's factory and OpenTelemetry's, and thus run inside the statement's span.
"""

from collections.abc import Sequence
from functools import lru_cache
from typing import Any

import psycopg2
from opentelemetry.trace import Tracer
from psycopg2 import extensions

from causet._databases.observer import Observer, Status

LEVELS: dict[int, str] = {
    extensions.ISOLATION_LEVEL_READ_UNCOMMITTED: "read committed",
    extensions.ISOLATION_LEVEL_READ_COMMITTED: "read committed",
    extensions.ISOLATION_LEVEL_REPEATABLE_READ: "repeatable read",
    extensions.ISOLATION_LEVEL_SERIALIZABLE: "serializable",
}


class Psycopg2:
    def status(self, connection: Any) -> Status:
        return Status.DISCONNECTED if connection.closed else Status(connection.get_transaction_status())

    def isolation(self, connection: Any) -> str | None:
        driver_has_begun = connection.status == extensions.STATUS_BEGIN
        return LEVELS.get(connection.isolation_level) if driver_has_begun else None

    def column(self, cursor: Any, index: int) -> Sequence[object]:
        # The rows are in memory already. Subclasses such as DictCursor must not notice that they are read.
        row_factory = cursor.row_factory
        cursor.row_factory = None
        try:
            return [row[index] for row in extensions.cursor.fetchall(cursor)]
        finally:
            cursor.row_factory = row_factory
            extensions.cursor.scroll(cursor, 0, "absolute")


# Bounded, because OpenTelemetry makes a cursor class for each connection.
@lru_cache(maxsize=256)
def subclass(factory: type, hooks: type) -> type:
    bases = (hooks,) if issubclass(hooks, factory) else (factory, hooks)
    return type(factory.__name__, bases, {"__module__": factory.__module__})


def with_hooks(factory: Any, hooks: type) -> Any:
    """A factory may be any callable, but only a subclass of the driver's class can be extended."""
    base = hooks.__bases__[0]
    factory = factory or base
    ancestors = getattr(factory, "__mro__", ())
    if base in ancestors and hooks not in ancestors:
        return subclass(factory, hooks)
    return factory


def install(tracer: Tracer) -> None:
    observer = Observer(Psycopg2(), tracer)

    class Cursor(extensions.cursor):
        def execute(self, *args: Any, **kwargs: Any) -> None:
            with observer.statement(self):
                return super().execute(*args, **kwargs)

        def executemany(self, *args: Any, **kwargs: Any) -> None:
            with observer.statement(self, is_batch=True):
                return super().executemany(*args, **kwargs)

        def callproc(self, *args: Any, **kwargs: Any) -> Any:
            with observer.statement(self):
                return super().callproc(*args, **kwargs)

    class Connection(extensions.connection):
        def cursor(self, name: Any = None, cursor_factory: Any = None, *args: Any, **kwargs: Any) -> Any:
            return super().cursor(name, with_hooks(cursor_factory or self.cursor_factory, Cursor), *args, **kwargs)

        # `with connection:` calls commit() and rollback() too.
        def commit(self) -> None:
            with observer.command(self, "COMMIT"):
                super().commit()

        def rollback(self) -> None:
            with observer.command(self, "ROLLBACK"):
                super().rollback()

        def reset(self) -> None:
            with observer.command(self, "ROLLBACK"):
                super().reset()

        def close(self) -> None:
            with observer.command(self, "ROLLBACK"):
                super().close()

    # connect() calls this function, also if the application has imported connect() or OpenTelemetry has wrapped it.
    original = vars(psycopg2)["_connect"]

    def connect(dsn: str, connection_factory: Any = None, **kwargs: Any) -> Any:
        # On a polled connection, execute() returns before the server has responded.
        if not (kwargs.get("async") or kwargs.get("async_")):
            connection_factory = with_hooks(connection_factory, Connection)
        return original(dsn, connection_factory=connection_factory, **kwargs)

    vars(psycopg2)["_connect"] = connect
