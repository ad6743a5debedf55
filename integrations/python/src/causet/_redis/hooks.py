"""Wraps the methods of redis-py that OpenTelemetry traces, inside their spans.

The instrumentation's own hooks never see the commands of a pipeline, and can't be added once it has started.
"""

import json
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from contextvars import ContextVar
from functools import wraps
from importlib import import_module
from inspect import iscoroutinefunction
from types import FunctionType
from typing import Any

from opentelemetry import trace
from opentelemetry.context import Context

from causet._redis.clients import (
    INSTRUMENTATION,
    commands_of,
    is_supported,
    is_transaction,
    location,
    nodes_manager,
    sdk_tracer,
)
from causet._redis.encoding import Command, ConvertedReplyError
from causet._redis.exits import surround_immediate_exit
from causet._redis.ledger import Ledger, contained
from causet._redis.selection import Selection

# The ledger of this process, once the hooks are installed.
installed: list[Ledger] = []

# A command may run others, as when it asks a sentinel for the primary.
annotated_span: ContextVar[object] = ContextVar("causet_redis_span", default=None)

# The commands of the running call to a cluster, whose client may resend them after a redirection, or split them.
cluster_commands: ContextVar[Sequence[Command]] = ContextVar("causet_redis_cluster_commands", default=())


class Call:
    """The span of a command or a pipeline."""

    def __init__(self, span: Any, client: Any, commands: list[Command], *, is_pipeline: bool) -> None:
        self._commands = commands
        self._span = span
        self._is_pipeline = is_pipeline
        self._statement_keys = [key for key in ("db.query.text", "db.statement") if key in span.attributes]

        span.set_attribute("causet.private", value=True)
        for key in self._statement_keys:
            self._set_whole(key, "\n".join(map(str, self._commands)))
        if not is_pipeline:
            span.set_attribute("db.redis.args_length", 1 + len(self._commands[0].arguments))

        # The instrumentation omits the system for a cluster.
        if "db.system" not in span.attributes:
            span.set_attribute("db.system.name", "redis")
        if is_pipeline and is_transaction(client):
            span.set_attribute("causet.redis.transaction", f"t{span.get_span_context().span_id:016x}")

    def locate(self, client: Any) -> None:
        """An asynchronous cluster knows its nodes only after its first command."""
        attributes = location(client)
        self._span.set_attributes(attributes)
        if "net.peer.name" in self._span.attributes and "server.address" in attributes:
            self._span.set_attribute("net.peer.name", attributes["server.address"])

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
        lacks_script = type(error).__name__ == "NoScriptError" and not self._is_pipeline
        self._span.set_attribute("causet.op.status", "fail" if is_aborted or lacks_script else "info")

    def _set_whole(self, key: str, text: str) -> None:
        """A value that the SDK's length limit cuts would look like another value."""
        self._span.set_attribute(key, text)
        if self._span.attributes.get(key) != text:
            self._span.set_attributes(dict.fromkeys(self._statement_keys, "TRUNCATED ?"))


def is_of_instrumentation(span: Any) -> bool:
    scope = getattr(span, "instrumentation_scope", None)
    return bool(scope and scope.name == INSTRUMENTATION and span.is_recording())


def is_suppressed() -> bool:
    return not import_module("opentelemetry.instrumentation.utils").is_instrumentation_enabled()


def start_unsampled(ledger: Ledger, commands: list[Command], *, is_pipeline: bool) -> Any:
    """A span for selected commands that the sampler has dropped. It is a root, since its parent is not exported."""
    attributes: dict[str, str | int] = {"db.query.text": "?"}
    if is_pipeline:
        attributes["db.redis.pipeline_length"] = len(commands)
    name = "PIPELINE" if is_pipeline else commands[0].name
    return ledger.tracer.start_span(name, Context(), trace.SpanKind.CLIENT, attributes)


def is_resent(commands: list[Command], cleanup: ExitStack) -> bool:
    """Whether a call to a cluster is only a part of an enclosing one. Otherwise, it becomes the enclosing one."""
    if commands and all(any(map(command.is_part_of, cluster_commands.get())) for command in commands):
        return True

    running = list(commands)
    cleanup.callback(cluster_commands.reset, cluster_commands.set(running))
    # A task that the call has started keeps a copy of the context.
    cleanup.callback(running.clear)
    return False


def begin(ledger: Ledger, client: Any, method: str, args: Sequence[object], cleanup: ExitStack) -> Call | None:
    """Numbers a call, and records it if it has a span or needs one."""
    if ledger.tracer is None and (tracer := sdk_tracer(getattr(client, method))):
        ledger.attach(tracer)
    ledger.announce()

    is_pipeline = method == "execute"
    commands = commands_of(client, args, is_pipeline=is_pipeline)
    selected = sum(map(ledger.selection.includes, commands)) if ledger.selection else len(commands)

    span: Any = trace.get_current_span()
    if ledger.tracer is None and is_of_instrumentation(span):
        ledger.warn_of_sdk()
    if nodes_manager(client) and is_resent(commands, cleanup):
        # The enclosing span records the effect, which must count only once.
        if is_of_instrumentation(span):
            span.set_attribute("causet.op.status", "fail")
        return None

    if not is_of_instrumentation(span):
        span = None
        if ledger.selection and selected and ledger.tracer and not is_suppressed():
            span = start_unsampled(ledger, commands, is_pipeline=is_pipeline)
            cleanup.callback(span.end)
    if selected:
        cleanup.callback(ledger.finish, ledger.begin(selected), span)
    if span is None:
        return None

    if ledger.selection:
        span.set_attribute("causet.redis.keys", str(ledger.selection))
    call = Call(span, client, commands, is_pipeline=is_pipeline)
    cleanup.callback(call.locate, client)
    return call


@contextmanager
def recording(client: Any, method: str, args: Sequence[object]) -> Iterator[Callable[[Any], None]]:
    """Yields the function that takes the response."""
    span, outer = trace.get_current_span(), annotated_span.get()
    cleanup = ExitStack()
    call = None
    if span is not outer:
        with contained():
            call = begin(installed[0], client, method, args, cleanup)

    annotated_span.set(span)
    try:
        yield call.succeed if call else lambda _: None
    except BaseException as error:
        if call:
            call.fail(error)
        raise
    finally:
        annotated_span.set(outer)
        with contained():
            cleanup.close()


def recorded(method: Any, name: str) -> Any:
    def function(client: Any, /, *args: Any, **kwargs: Any) -> Any:
        with recording(client, name, args) as record:
            response = method(client, *args, **kwargs)
            record(response)
            return response

    async def coroutine(client: Any, /, *args: Any, **kwargs: Any) -> Any:
        with recording(client, name, args) as record:
            response = await method(client, *args, **kwargs)
            record(response)
            return response

    return wraps(method)(coroutine if iscoroutinefunction(method) else function)


def wrap_inside_span(owner: Any, name: str) -> None:
    """If OpenTelemetry came first, the method is a proxy of `wrapt`, and our wrapper goes beneath it."""
    method, attribute = vars(owner)[name], name
    while hasattr(method, "__wrapped__"):
        # A proxy passes `isinstance`.
        if type(method) is not FunctionType:
            owner, attribute = method, "__wrapped__"
        method = method.__wrapped__
    setattr(owner, attribute, recorded(getattr(owner, attribute), name))


def install(selection: Selection | None) -> None:
    if installed:
        if selection not in (None, installed[0].selection):
            raise ValueError("instrument_redis was already called with another selection of keys")
        return

    import_module("redis")
    ledger = Ledger(selection)
    installed.append(ledger)
    surround_immediate_exit(ledger.leaving)

    # Without a provider, only the first command shows the SDK.
    tracer = trace.get_tracer(INSTRUMENTATION)
    if not isinstance(tracer, trace.ProxyTracer | trace.NoOpTracer) and not is_supported(tracer):
        ledger.warn_of_sdk()

    for package in ("redis", "redis.asyncio"):
        client = import_module(f"{package}.client")
        wrap_inside_span(client.Redis, "execute_command")
        wrap_inside_span(client.Pipeline, "immediate_execute_command")
        wrap_inside_span(client.Pipeline, "execute")

        cluster = import_module(f"{package}.cluster")
        wrap_inside_span(cluster.RedisCluster, "execute_command")
        wrap_inside_span(cluster.ClusterPipeline, "execute")
