"""A lease that may expire at any time. Each grant has a larger fencing token; storage refuses earlier ones."""


def initial():
    return 0  # the token of the latest grant


def step(latest, op):
    if op.function == "acquire":  # returns a token, or null if the lease is held
        if op.unknown:
            return [latest + 1]
        if op.output is None:
            return [latest] if latest > 0 else []
        return [op.output] if op.output > latest else []
    if op.function == "write":  # takes a token, and returns whether storage accepted it
        is_stale = op.input < latest
        return [] if is_stale and op.output else [latest]
    raise ValueError(f"unknown operation {op.function}")


def describe(latest):
    return f"token {latest}"
