"""Adds commands and results to the spans of OpenTelemetry's instrumentation for redis-py."""

from causet._redis.selection import Selection


def instrument_redis(*, keys: str | None = None, key_ratio: float | None = None) -> None:
    """Records the arguments and results of Redis commands and pipelines, for consistency checks and `causet races`.

    Call it before the application creates its clients, and before or after OpenTelemetry instruments redis-py. It
    keeps the instrumentation's hooks. Commands are numbered, so that a check knows which are missing.

    Either option turns on sampling by key: every command on the selected keys is recorded, whatever the trace sampler
    decides. `keys` is a pattern in which `*` matches any text, and `key_ratio` is the fraction of the matching keys.

    Further calls do nothing. Raises `ImportError` if redis-py or OpenTelemetry is missing, and `ValueError` for an
    invalid ratio, or for a selection that differs from that of the first call.
    """
    # The rest of the package works without these libraries.
    from causet._redis.hooks import install

    install(Selection.of(keys, key_ratio))
