from typing import Any

UNKNOWN = ("unknown",)


def initial() -> Any:
    return None


def unknown() -> Any:
    return UNKNOWN


def step(value: Any, op: Any) -> list[Any]:
    if op.function == "store":
        return [op.input]
    if op.unknown:
        return [value]
    return [op.output] if value in (UNKNOWN, op.output) else []
