"""What the clients of redis-py and their instrumentation keep in attributes that differ by class and version."""

from collections.abc import Sequence
from inspect import getclosurevars
from typing import Any
from weakref import WeakKeyDictionary

from causet._redis.encoding import Command

INSTRUMENTATION = "opentelemetry.instrumentation.redis"
# The lists of two clients only need to overlap.
MAX_LISTED_NODES = 8

# By the manager of a cluster's nodes: the least address when it was first used.
cluster_names: WeakKeyDictionary[Any, tuple[str, int]] = WeakKeyDictionary()


def owner(client: Any) -> Any:
    """The client behind an asynchronous cluster pipeline."""
    return getattr(client, "cluster_client", getattr(client, "_client", client))


def commands_of(client: Any, args: Sequence[object], *, is_pipeline: bool) -> list[Command]:
    encode = owner(client).get_encoder().encode
    return [Command(each, encode) for each in (queued_commands(client) if is_pipeline else [args])]


def queued_commands(pipeline: Any) -> list[Sequence[object]]:
    holders = [getattr(pipeline, "_execution_strategy", None), pipeline]
    names = ["command_queue", "_command_queue", "command_stack", "_command_stack"]
    queue = next(getattr(holder, name) for holder in holders for name in names if hasattr(holder, name))
    return [command.args if hasattr(command, "args") else command[0] for command in queue]


def is_transaction(pipeline: Any) -> bool:
    strategy = type(getattr(pipeline, "_execution_strategy", None)).__name__
    flags = [getattr(pipeline, name, None) for name in ("transaction", "is_transaction", "explicit_transaction")]
    return strategy == "TransactionStrategy" or True in flags


def nodes_manager(client: Any) -> Any:
    """`None` unless it is the client of a cluster."""
    return getattr(owner(client), "nodes_manager", None)


def location(client: Any) -> dict[str, str | int]:
    """The database and the server. A Sentinel service and a cluster each have one name, which survives a failover.

    Clients may name a cluster differently; `crates/traces/src/extract/clusters.rs` joins the names by their nodes.
    """
    pool = getattr(client, "connection_pool", None)
    options = getattr(pool, "connection_kwargs", {})
    database = {"db.namespace": str(options.get("db") or 0)}

    if manager := nodes_manager(client):
        return {**database, **cluster_location(manager)}

    if service := getattr(pool, "service_name", None):
        host, port = service, 6379
    elif "path" in options:
        return {**database, "server.address": options["path"]}
    else:
        host, port = options.get("host", "localhost"), int(options.get("port", 6379))
    return {**database, "server.address": host, "server.port": port}


def cluster_location(manager: Any) -> dict[str, str | int]:
    nodes = sorted((node.host, int(node.port)) for node in list(manager.nodes_cache.values()))
    if not nodes and manager not in cluster_names:
        return {}

    if nodes:
        cluster_names.setdefault(manager, nodes[0])
    host, port = cluster_names[manager]
    listed = " ".join(f"{host}:{port}" for host, port in nodes[:MAX_LISTED_NODES])
    return {"server.address": host, "server.port": port, "causet.redis.nodes": listed}


def is_supported(tracer: Any) -> bool:
    """Whether it can be made to export marks, and commands that its sampler drops."""
    return hasattr(tracer, "span_processor") and hasattr(tracer, "sampler")


def sdk_tracer(method: Any) -> Any:
    """The tracer with which a method is instrumented, or `None`. A span that is not sampled does not lead to it."""
    while method is not None:
        wrapper = getattr(method, "_self_wrapper", None)
        if getattr(wrapper, "__module__", None) == INSTRUMENTATION:
            tracer = getclosurevars(method._self_wrapper).nonlocals.get("tracer")
            # It is a proxy if the provider was set later.
            tracer = getattr(tracer, "_tracer", tracer)
            return tracer if is_supported(tracer) else None
        method = getattr(method, "__wrapped__", None)
    return None
