"""Adds commits, counts of rows and returned ids to the spans of OpenTelemetry's instrumentations for psycopg."""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from opentelemetry.trace import TracerProvider

_installed: set[str] = set()


def instrument_databases(*, tracer_provider: TracerProvider | None = None) -> None:
    """Records how transactions end and which rows statements return, for `causet races`.

    Call it before the application connects, and before or after OpenTelemetry instruments psycopg 2 or 3. Further calls
    do nothing. The spans of commits go to `tracer_provider`, by default to the global one.

    Raises `ImportError` if OpenTelemetry is missing, or if both drivers are.
    """
    # The rest of the package works without OpenTelemetry.
    from opentelemetry import trace

    tracer = trace.get_tracer("causet", tracer_provider=tracer_provider)
    for driver in ("psycopg", "psycopg2"):
        if driver in _installed:
            continue
        try:
            import_module(driver)
        except ImportError:
            continue
        import_module(f"{__name__}.for_{driver}").install(tracer)
        _installed.add(driver)

    if not _installed:
        raise ImportError("causet.instrument_databases() needs psycopg or psycopg2, and can import neither")
