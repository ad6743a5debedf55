"""The connections of OpenTelemetry's HTTP exporter, which the SDK leaves open across a fork."""

from contextlib import suppress
from operator import attrgetter
from typing import Any

# Where the exporter keeps its pool of connections, in newer and older versions.
POOLS = [attrgetter("span_exporter._client._transport"), attrgetter("span_exporter._session")]


def drop_connections(span_processor: Any) -> None:
    """Makes the next export connect anew. Processes that write to one inherited socket garble each other's requests."""
    for processor in getattr(span_processor, "_span_processors", [span_processor]):
        for pool_of in POOLS:
            with suppress(Exception):
                pool_of(processor).close()
