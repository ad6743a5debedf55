"""Converts Python values to JSON text. A value is refused if JSON would make it equal to a different one."""

import dataclasses
import enum
import json
import math
import reprlib
from collections.abc import Mapping, Set

# `json.dumps` with options makes a new encoder for each value.
_dump = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode


class RecordingError(Exception):
    """The recorder was misused, or got a value that it can't record. Such a history is never checked."""


def encode(value: object) -> str:
    """Returns the value as JSON text, which later changes of the value do not affect."""
    if value is None:
        return "null"
    try:
        # Most values are integers or text. A subclass, such as an enum, may be spelled differently.
        if type(value) is int:
            return str(value)
        text = _dump(value if type(value) is str else _plain(value))
        text.encode()  # Fails for a lone surrogate.
    except (ValueError, RecursionError) as error:
        raise RecordingError(f"can't record this {type(value).__name__}: {error}") from error
    return text


def _plain(value: object) -> object:
    if isinstance(value, enum.Enum):
        return _plain(value.value)
    if isinstance(value, float) and 2**53 <= abs(value) < math.inf:
        # With an exponent, it would differ from the equal integer, or be taken for one that was rounded on its way.
        return int(value)
    if value is None or isinstance(value, bool | int | float | str):
        return value
    if isinstance(value, bytes | bytearray | memoryview):
        try:
            return bytes(value).decode()
        except UnicodeDecodeError:
            raise ValueError(f"{reprlib.repr(bytes(value))} is not UTF-8; record binary values with .hex()") from None
    if isinstance(value, list | tuple):
        return [_plain(item) for item in value]
    if isinstance(value, Set):
        return sorted((_plain(item) for item in value), key=_dump)
    if isinstance(value, Mapping):
        # Sorted, since the text of a map decides its place in a set.
        fields = dict(
            sorted(((_field_name(key), _plain(item)) for key, item in value.items()), key=lambda pair: pair[0])
        )
        if len(fields) < len(value):
            raise ValueError("two of its keys have the same text")
        return fields
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return _plain({field.name: getattr(value, field.name) for field in dataclasses.fields(value) if field.compare})
    raise ValueError(f"JSON has no {type(value).__name__}; convert it to text, numbers, lists or dicts")


def _field_name(key: object) -> str:
    plain = _plain(key)
    if isinstance(plain, str):
        return plain
    if isinstance(plain, int):
        return str(int(plain))
    raise ValueError(f"the key {reprlib.repr(key)} is neither text nor an integer")
