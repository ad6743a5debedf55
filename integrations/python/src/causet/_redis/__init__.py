"""Adds commands and results to the spans of OpenTelemetry's instrumentation for redis-py."""


def instrument_redis() -> None:
    """Records the arguments and results of Redis commands and pipelines, for consistency checks and `causet races`.

    Call it before the application creates its clients, and before or after OpenTelemetry instruments redis-py. It
    creates no spans, and keeps the instrumentation's hooks. Further calls do nothing.

    Raises `ImportError` if redis-py or OpenTelemetry is missing.
    """
    # The rest of the package works without these libraries.
    from causet._redis.hooks import install

    install()
