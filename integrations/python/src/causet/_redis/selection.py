"""Sampling by key. `integrations/node/redis/selection.js` and the checker have the same rules."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase

from causet._redis.encoding import Command, as_text

BUCKETS = 10_000

ON_ANY_KEY = {"FLUSHALL", "FLUSHDB", "SELECT", "SWAPDB"}
SCRIPTS = {"EVAL", "EVALSHA", "FCALL"}
ON_FIRST_ARGUMENT = re.compile(r"(P?SET|GET|INCR|DECR|P?EXPIRE|H)[A-Z]*|APPEND|[LR]PUSH|[SXZ]ADD")


@dataclass(frozen=True)
class Selection:
    buckets: int
    pattern: str

    @staticmethod
    def of(pattern: str | None, ratio: float | None) -> "Selection | None":
        if ratio is None:
            return None if pattern is None else Selection(BUCKETS, pattern)
        if not 1 / BUCKETS <= ratio <= 1:
            raise ValueError(f"key_ratio must be between 0.0001 and 1, not {ratio}")
        return Selection(int(ratio * BUCKETS + 0.5), "*" if pattern is None else pattern)

    def __str__(self) -> str:
        return f"{self.buckets} {self.pattern}"

    def includes(self, command: Command) -> bool:
        keys = possible_keys(command)
        return keys is None or any(self.includes_key(as_text(key)) for key in keys)

    def includes_key(self, key: str) -> bool:
        only_stars = self.pattern.replace("[", "[[]").replace("?", "[?]")
        return fnmatchcase(key, only_stars) and fnv1a(key.encode()) % BUCKETS < self.buckets


def possible_keys(command: Command) -> Sequence[bytes] | None:
    """`None` if it may write any key. Any argument of an unlisted command may be a key, which only records more."""
    name, arguments = command.name, command.arguments
    if name in ON_ANY_KEY:
        return None
    if name in SCRIPTS:
        count = b"".join(arguments[1:2])
        return (arguments[2 : 2 + int(count)] or None) if count.isdigit() else None
    if name in ("MSET", "MSETNX"):
        return arguments[::2]
    return arguments[:1] if ON_FIRST_ARGUMENT.fullmatch(name) else arguments


def fnv1a(data: bytes) -> int:
    state = 0x811C9DC5
    for byte in data:
        state = (state ^ byte) * 0x01000193 & 0xFFFFFFFF
    return state
