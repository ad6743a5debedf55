"""Commands in the syntax of `redis-cli`, and their results as JSON.

A value that one language writes may be read by another, so `integrations/node/redis/encoding.js` has the same rules.
"""

import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from hashlib import sha256

MAX_VALUE_BYTES = 512
PLAIN_WORD = re.compile(r"[\w:./@+=-]*\w", re.ASCII)
ESCAPES = str.maketrans({"\\": "\\\\", '"': '\\"', "\n": "\\n", "\r": "\\r", "\t": "\\t"})

WITH_CREDENTIALS = {"ACL", "AUTH", "CONFIG", "HELLO", "MIGRATE", "SENTINEL"}


class ConvertedReplyError(Exception):
    """A response callback has replaced the stored bytes, so they can't be compared with a write."""


class Command:
    def __init__(self, args: Sequence[object], encode: Callable[[object], bytes]) -> None:
        self._encode = encode
        # redis-py passes `CLIENT SETNAME` as one argument.
        name, *subcommand = bytes(encode(args[0])).split()
        self.name = name.decode().upper()
        self.arguments = [*subcommand, *(bytes(encode(argument)) for argument in args[1:])]

    def __str__(self) -> str:
        # After SELECT, the connections of a pool use different databases, so that of later commands is unknown.
        if self.name in WITH_CREDENTIALS or self.name == "SELECT":
            return self.name + " ?" * len(self.arguments)

        words = [as_text(argument) for argument in self.arguments]
        if self.name == "EVAL" and words:
            # The source may name keys.
            words[0] = self.arguments[0].decode(errors="replace")
        return " ".join([self.name, *map(quote, words)])

    def is_part_of(self, whole: "Command") -> bool:
        """Whether it is the same command, on all or some of the keys."""
        return self.name == whole.name and set(self.arguments) <= set(whole.arguments)

    def result(self, reply: object) -> object:
        """`True` stands for a reply that is not checked, and may be large or secret."""
        if self.name == "MGET" and isinstance(reply, list):
            return [self._stored_value(item) for item in reply]
        returns_old = self.name == "SET" and b"GET" in (option.upper() for option in self.arguments[2:])
        if returns_old and isinstance(reply, bool):
            return True
        if returns_old or self.name in ("GET", "GETDEL", "GETEX", "GETSET", "MGET"):
            return self._stored_value(reply)
        if reply in ("QUEUED", b"QUEUED"):
            return "QUEUED"
        return reply if reply is None or isinstance(reply, int) else True

    def _stored_value(self, reply: object) -> str | None:
        if reply is None:
            return None
        if not isinstance(reply, str | bytes):
            raise ConvertedReplyError
        return as_text(self._encode(reply))


def as_text(value: bytes) -> str:
    """Checks only compare values, so a digest can stand for a long or binary one."""
    if len(value) <= MAX_VALUE_BYTES:
        with suppress(UnicodeDecodeError):
            return value.decode()
    return f"sha256:{sha256(value).hexdigest()[:32]}"


def quote(word: str) -> str:
    return word if PLAIN_WORD.fullmatch(word) else f'"{word.translate(ESCAPES)}"'
