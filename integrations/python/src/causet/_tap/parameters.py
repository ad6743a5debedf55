"""Renders the parameters of a statement for `db.statement.parameters`, in the syntax of `repr`: `[7, 'ann', None]`.

`repr` itself would run the application's code, which may evaluate a lazy object or send a query. Each value is thus
rendered by the methods of its nearest known base class, and is `<unknown>` if it has none. Classes are known by name,
since freezegun replaces those of `datetime`, and the drivers may be missing.
"""

from __future__ import annotations

from functools import lru_cache
from hashlib import sha256
from typing import Any

MAX_DEPTH = 8
MAX_VALUES = 2000
MAX_VALUE_CHARS = 256
UNKNOWN = "<unknown>"

LITERALS = {"builtins.NoneType", "builtins.bool", "builtins.int", "builtins.float", "builtins.str"}
BUFFERS = {"builtins.bytes", "builtins.bytearray", "builtins.memoryview"}
SEQUENCES = {"builtins.list", "builtins.tuple"}
TIMES = {"datetime.datetime", "datetime.date", "datetime.time"}
PRINTABLE = {"datetime.timedelta", "decimal.Decimal", "ipaddress.IPv4Address", "ipaddress.IPv6Address", "uuid.UUID"}
# The attribute that holds the wrapped value.
WRAPPERS = {
    "enum.Enum": "_value_",
    "psycopg.dbapi20.Binary": "obj",
    "psycopg.types.json.Json": "obj",
    "psycopg.types.json.Jsonb": "obj",
    "psycopg2._json.Json": "adapted",
    "psycopg2.extensions.Binary": "adapted",
}
KNOWN = {"builtins.dict", *LITERALS, *BUFFERS, *SEQUENCES, *TIMES, *PRINTABLE, *WRAPPERS}


@lru_cache(maxsize=256)
def known_base(kind: Any) -> tuple[str, Any]:
    for base in kind.__mro__:
        name = f"{base.__module__}.{base.__name__}"
        if name in KNOWN:
            return name, base
    return "", None


def bounded(text: str) -> str:
    """Unlike a prefix, a digest keeps different values apart."""
    return text if len(text) <= MAX_VALUE_CHARS else f"'sha256:{sha256(text.encode()).hexdigest()}'"


class Renderer:
    """Renders at most `MAX_VALUES` values in total."""

    def __init__(self) -> None:
        self._remaining = MAX_VALUES

    def value(self, value: Any, depth: int) -> str:
        kind: Any = type(value)
        name, base = known_base(kind)
        if base is None or depth > MAX_DEPTH:
            return UNKNOWN

        if name in LITERALS:
            return bounded(base.__repr__(value))
        if name in TIMES:
            return repr(base.isoformat(value).replace("T", " "))
        if name in PRINTABLE:
            return bounded(repr(base.__str__(value)))
        if name in BUFFERS:
            return bounded(repr("\\x" + base.hex(value)))
        if name in WRAPPERS:
            return self.value(object.__getattribute__(value, WRAPPERS[name]), depth + 1)
        return self._collection(value, base, depth)

    def _collection(self, collection: Any, base: Any, depth: int) -> str:
        size = base.__len__(collection)
        if size > self._remaining:
            return UNKNOWN
        self._remaining -= size

        if base is not dict:
            items = ", ".join([self.value(item, depth + 1) for item in base.__iter__(collection)])
            return f"[{items}]"

        pairs = [f"{self.value(key, depth + 1)}: {self.value(item, depth + 1)}" for key, item in base.items(collection)]
        text = "{" + ", ".join(pairs) + "}"
        if depth == 0:
            return text
        # A JSON document is compared as a whole, so unknown parts would make different documents equal.
        return UNKNOWN if UNKNOWN in text else bounded(repr(text))


def render(parameters: object, *, is_batch: bool) -> str | None:
    """Returns nothing for an iterator, and if there are no parameters or too many."""
    # The parameters of one execution have depth 0, and a batch is a list around them.
    text = Renderer().value(parameters, -1 if is_batch else 0)
    if text in (UNKNOWN, "None", "[]", "{}"):
        return None
    if is_batch:
        return None if text.endswith(f"{UNKNOWN}]") else text

    # Parameters that are arrays would be read as a batch, unless they are in one.
    return f"[{text}]" if text.startswith("[[") else text
