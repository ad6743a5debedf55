"""Adds commits, counts of rows and returned ids to the spans of OpenTelemetry's instrumentations for psycopg."""

from __future__ import annotations

import logging
from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from opentelemetry.trace import TracerProvider

_installed: set[str] = set()


def instrument_databases(*, tracer_provider: TracerProvider | None = None) -> None:
    """Records how transactions end and which rows statements return, for `causet races`.

    Call it before the application connects, and before or after OpenTelemetry instruments psycopg 2 or 3. Further calls
    do nothing. The spans of commits go to `tracer_provider`, by default to the global one.

    Logs a warning if both drivers are missing. Otherwise it raises `ImportError` if OpenTelemetry is missing.
    """
    for driver in ("psycopg", "psycopg2"):
        if driver in _installed:
            continue
        try:
            import_module(driver)
        except ImportError:
            continue

        # The rest of the package works without OpenTelemetry.
        from opentelemetry import trace

        tracer = trace.get_tracer("causet", tracer_provider=tracer_provider)
        import_module(f"{__name__}.for_{driver}").install(tracer)
        _installed.add(driver)

    if not _installed:
        # `warnings.warn` would raise in a suite that turns warnings into errors.
        logging.getLogger("causet").warning(
            "causet.instrument_databases() records nothing, because it can import neither psycopg nor psycopg2. "
            "For another driver, remove the call and run the tests with `causet gate --run -- pytest`, "
            "which records Django's ORM and SQLAlchemy on any database."
        )
