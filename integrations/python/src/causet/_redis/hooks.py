"""Wraps the methods of redis-py that OpenTelemetry traces, inside their spans.

The instrumentation's own hooks never see the commands of a pipeline, and can't be added once it has started.
"""

import json
import logging
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from functools import cache, wraps
from importlib import import_module
from inspect import iscoroutinefunction
from types import FunctionType
from typing import Any

from opentelemetry import trace

from causet._redis.encoding import Command, ConvertedReplyError

INSTRUMENTATION = "opentelemetry.instrumentation.redis"

# A command may run others, as when it asks a sentinel for the primary.
annotated_span: ContextVar[object] = ContextVar("causet_redis_span", default=None)


class Call:
    """The span of a command or a pipeline."""

    def __init__(self, span: Any, client: Any, args: Sequence[object], *, is_pipeline: bool) -> None:
        self._span = span
        self._is_pipeline = is_pipeline
        self._statement_keys = [key for key in ("db.query.text", "db.statement") if key in span.attributes]

        encode = getattr(client, "cluster_client", getattr(client, "_client", client)).get_encoder().encode
        self._commands = [Command(each, encode) for each in (queued_commands(client) if is_pipeline else [args])]

        span.set_attribute("causet.private", value=True)
        for key in self._statement_keys:
            self._set_whole(key, "\n".join(map(str, self._commands)))
        if not is_pipeline:
            span.set_attribute("db.redis.args_length", 1 + len(self._commands[0].arguments))

        # The instrumentation omits the system for a cluster, and the database under the stable conventions.
        if "db.system" not in span.attributes:
            span.set_attribute("db.system.name", "redis")
        options = getattr(getattr(client, "connection_pool", None), "connection_kwargs", {})
        span.set_attribute("db.namespace", str(options.get("db") or 0))

    def succeed(self, response: Any) -> None:
        replies = response if self._is_pipeline else [response]
        if any(isinstance(reply, Exception) for reply in replies):
            self._span.set_attribute("causet.op.status", "info")
            return

        with contained(), suppress(ConvertedReplyError):
            results = [command.result(reply) for command, reply in zip(self._commands, replies, strict=True)]
            output = results if self._is_pipeline else results[0]
            self._set_whole("causet.op.output", json.dumps(output, ensure_ascii=False))

    def fail(self, error: BaseException) -> None:
        """The instrumentation marks neither a cancelled task nor a `WatchError` as an error."""
        # A lost connection also raises `WatchError`, perhaps after the commit.
        is_aborted = type(error).__name__ == "WatchError" and str(error) == "Watched variable changed."
        self._span.set_attribute("causet.op.status", "fail" if is_aborted else "info")

    def _set_whole(self, key: str, text: str) -> None:
        """A value that the SDK's length limit cuts would look like another value."""
        self._span.set_attribute(key, text)
        if self._span.attributes.get(key) != text:
            self._span.set_attributes(dict.fromkeys(self._statement_keys, "TRUNCATED ?"))


def queued_commands(pipeline: Any) -> list[Sequence[object]]:
    """Where the queue is depends on the class and the version."""
    owners = [getattr(pipeline, "_execution_strategy", None), pipeline]
    names = ["command_queue", "_command_queue", "command_stack", "_command_stack"]
    queue = next(getattr(owner, name) for owner in owners for name in names if hasattr(owner, name))
    return [command.args if hasattr(command, "args") else command[0] for command in queue]


@contextmanager
def contained() -> Iterator[None]:
    """Keeps our errors from the application. What stays unrecorded makes the verdict unknown."""
    try:
        yield
    except Exception as error:
        logging.getLogger("causet").warning("a Redis command was not recorded: %s", type(error).__name__)


@contextmanager
def recording(client: Any, args: Sequence[object], *, is_pipeline: bool) -> Iterator[Callable[[Any], None]]:
    """Yields the function that takes the response."""
    span = trace.get_current_span()
    scope = getattr(span, "instrumentation_scope", None)
    call = None
    if scope and scope.name == INSTRUMENTATION and span.is_recording() and span is not annotated_span.get():
        with contained():
            call = Call(span, client, args, is_pipeline=is_pipeline)
    if call is None:
        yield lambda _: None
        return

    outer = annotated_span.get()
    annotated_span.set(span)
    try:
        yield call.succeed
    except BaseException as error:
        call.fail(error)
        raise
    finally:
        annotated_span.set(outer)


def recorded(method: Any, *, is_pipeline: bool) -> Any:
    def function(client: Any, /, *args: Any, **kwargs: Any) -> Any:
        with recording(client, args, is_pipeline=is_pipeline) as record:
            response = method(client, *args, **kwargs)
            record(response)
            return response

    async def coroutine(client: Any, /, *args: Any, **kwargs: Any) -> Any:
        with recording(client, args, is_pipeline=is_pipeline) as record:
            response = await method(client, *args, **kwargs)
            record(response)
            return response

    return wraps(method)(coroutine if iscoroutinefunction(method) else function)


def wrap_inside_span(owner: Any, name: str, *, is_pipeline: bool) -> None:
    """If OpenTelemetry came first, the method is a proxy of `wrapt`, and our wrapper goes beneath it."""
    method = vars(owner)[name]
    while hasattr(method, "__wrapped__"):
        # A proxy passes `isinstance`.
        if type(method) is not FunctionType:
            owner, name = method, "__wrapped__"
        method = method.__wrapped__
    setattr(owner, name, recorded(getattr(owner, name), is_pipeline=is_pipeline))


@cache
def install() -> None:
    for package in ("redis", "redis.asyncio"):
        client = import_module(f"{package}.client")
        wrap_inside_span(client.Redis, "execute_command", is_pipeline=False)
        wrap_inside_span(client.Pipeline, "immediate_execute_command", is_pipeline=False)
        wrap_inside_span(client.Pipeline, "execute", is_pipeline=True)

        cluster = import_module(f"{package}.cluster")
        wrap_inside_span(cluster.RedisCluster, "execute_command", is_pipeline=False)
        wrap_inside_span(cluster.ClusterPipeline, "execute", is_pipeline=True)
