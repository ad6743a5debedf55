"""A token bucket for each key: `take` returns whether it got a token, and `refill` adds some, up to the capacity."""

from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Bucket:
    tokens: int
    capacity: int


def initial(capacity=10):
    return Bucket(capacity, capacity)


def step(bucket, op):
    if op.function == "refill":
        return [replace(bucket, tokens=min(bucket.tokens + op.input, bucket.capacity))]
    is_allowed = bucket.tokens > 0
    if not op.unknown and op.output != is_allowed:
        return []
    return [replace(bucket, tokens=bucket.tokens - 1) if is_allowed else bucket]


def read_only(op):
    return op.function == "take" and op.output is False
