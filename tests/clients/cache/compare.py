"""Compares three `cache` servers with Redis through Django and redis-py, before and after killing the leader.

Usage: compare.py REDIS_URL URL=PID URL=PID URL=PID

It erases all data of these servers. tests/realtime/serve/like_redis.rs starts them and runs it.
"""

import asyncio
import inspect
import os
import signal
import sys
import time
from collections.abc import Callable
from datetime import date
from typing import Any

import redis
from django.conf import settings
from django.core.cache.backends.redis import RedisCache

HOUR = 3600
VALUES = [7, -1, 2**70, True, None, 1.5, "", "grüße\r\n", bytes(range(256)), {"day": date(2020, 1, 2)}, "x" * 200_000]


def outcome(action: Callable[[Any], Any], cache: Any) -> str:
    try:
        result = action(cache)
        return repr(asyncio.run(result) if inspect.iscoroutine(result) else result)
    except (redis.ResponseError, ValueError, TypeError) as error:
        return f"raised {error!r}"


def client_of(cache: Any) -> Any:
    return cache._cache.get_client(write=True)


def hours_left(cache: Any, key: str) -> int:
    seconds: int = client_of(cache).ttl(cache.make_key(key))
    return seconds if seconds < 0 else round(seconds / HOUR)


class Comparison:
    """Does everything to both backends."""

    def __init__(self, reference: str, servers: list[str]) -> None:
        self.reference = RedisCache(reference, {"TIMEOUT": HOUR})
        self.subject = RedisCache(servers, {"TIMEOUT": HOUR})
        self.is_async = False
        self.called: set[str] = set()
        self.results = 0
        self.differences = 0

    def compare(self, label: str, action: Callable[[Any], Any]) -> None:
        expected = outcome(action, self.reference)
        found = outcome(action, self.subject)

        self.results += 1
        if found != expected:
            self.differences += 1
            print(f"{label:.100}: Redis {expected:.200}, cache {found:.200}")

    def call(self, method: str, *arguments: Any, **options: Any) -> None:
        if self.is_async and hasattr(RedisCache, f"a{method}"):
            method = f"a{method}"
        self.called.add(method)
        self.compare(f"{method}{arguments} {options}", lambda cache: getattr(cache, method)(*arguments, **options))

    def observe(self, key: str) -> None:
        self.call("get", key, "default")
        self.call("has_key", key)
        self.compare(f"TTL of {key}", lambda cache: hours_left(cache, key))

    def pipeline(self, label: str, fill: Callable[[Any], Any], **options: Any) -> None:
        self.compare(label, lambda cache: fill(client_of(cache).pipeline()).execute(**options))


def values_and_timeouts(both: Comparison) -> None:
    for value in VALUES:
        both.call("set", "value", value)
        both.observe("value")

    for timeout in [2 * HOUR, None, 0, -1]:
        for method, arguments in [("set", [2]), ("add", [2]), ("get_or_set", [2]), ("touch", [])]:
            both.call("delete", "absent")
            both.call("set", "expiring", 1)
            both.call("set", "lasting", 1, None)
            for key in ["absent", "expiring", "lasting"]:
                both.call(method, key, *arguments, timeout=timeout)
                both.observe(key)

        both.call("set_many", {"a": 1, "b": [2]}, timeout)
        both.observe("b")


def counters_and_versions(both: Comparison) -> None:
    both.call("set_many", {"count": 5, "text": "five", "largest": 2**63 - 1}, 3 * HOUR)
    for key in ["count", "text", "largest", "missing"]:
        for method in ["incr", "decr"]:
            both.call(method, key, 3)
            both.observe(key)

        both.call("incr_version", key)
        both.call("__contains__", key)
        both.call("get", key, version=2)
        both.call("decr_version", key, version=2)
        both.observe(key)


def many_keys(both: Comparison) -> None:
    # The asynchronous methods send one command for each key.
    for count in [0, 3] if both.is_async else [0, 3, 400, 1000]:
        rows = {f"row{number}": [number] for number in range(count)}
        both.call("set_many", rows)
        both.call("get_many", list(rows))
        both.call("delete_many", list(rows)[1:])
        both.call("get_many", list(rows))

    both.call("clear")
    both.observe("row0")


def pipelines(both: Comparison) -> None:
    both.pipeline("empty", lambda pipe: pipe)
    both.pipeline("own writes", lambda pipe: pipe.set("n", 1).incr("n").append("n", "0").get("n").strlen("n"))
    both.pipeline("only reads", lambda pipe: pipe.get("n").mget("n", "m").exists("n", "n").ttl("n").ping())
    both.pipeline("rate limit", lambda pipe: pipe.incr("hits").expire("hits", HOUR).persist("hits").ttl("hits"))
    both.pipeline("conditions", lambda pipe: pipe.set("n", 2, nx=True).set("m", 2, xx=True).setnx("m", "x"))
    for raises in [True, False]:
        both.pipeline("one error", lambda pipe: pipe.incr("n").incr("m").decr("n", 5), raise_on_error=raises)
    both.pipeline("flush", lambda pipe: pipe.delete("n", "o").dbsize().flushdb().mset({"o": 1}).dbsize())


def everything(both: Comparison) -> None:
    for both.is_async in [True, False]:
        values_and_timeouts(both)
        counters_and_versions(both)
        many_keys(both)
        both.call("close")

    for method in ["make_key", "validate_key", "make_and_validate_key"]:
        both.call(method, "key")
    both.call("get_backend_timeout")
    pipelines(both)

    methods = {name for name, _ in inspect.getmembers(RedisCache, inspect.isfunction) if not name.startswith("_")}
    assert methods <= both.called, f"never called: {methods - both.called}"


def expiry(both: Comparison, meanwhile: Callable[[], None]) -> None:
    both.call("set", "lasting", 1, None)
    both.call("set_many", {"long": 2, "shortened": 3})
    both.observe("shortened")
    both.call("touch", "shortened", 1)
    both.call("set", "short", 4, 1)

    meanwhile()
    time.sleep(1.1)

    for key in ["lasting", "long", "shortened", "short"]:
        both.observe(key)
    both.call("add", "short", 5)


def is_leader(url: str) -> bool:
    client: Any = redis.Redis.from_url(url)
    return "leader" in client.info()["roles"]


def leader_among(urls: list[str]) -> str:
    for _ in range(1200):
        for url in filter(is_leader, urls):
            return url
        time.sleep(0.05)
    sys.exit("no server became the leader")


def main() -> None:
    settings.configure()
    reference = sys.argv[1]
    pids = dict(argument.split("=") for argument in sys.argv[2:])

    before = Comparison(reference, list(pids))
    everything(before)
    expiry(before, lambda: None)

    # Django does not skip a dead server. Its connections to the others stay open through the failover.
    leader = leader_among(list(pids))
    after = Comparison(reference, [url for url in pids if url != leader])
    expiry(after, lambda: os.kill(int(pids[leader]), signal.SIGKILL))
    everything(after)

    for name, both in [("before", before), ("after", after)]:
        print(f"{name} the kill: {both.differences} of {both.results} results differ")
    sys.exit(1 if before.differences or after.differences else 0)


if __name__ == "__main__":
    main()
