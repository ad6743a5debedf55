"""A queue that delivers new messages in order, and may deliver a message again until it is acknowledged."""


def initial():
    return (), frozenset()  # the messages that wait, and those that were delivered


def step(state, op):
    waiting, delivered = state
    if op.function == "send":
        return [((*waiting, op.input), delivered)]
    if op.function == "ack":
        return [(waiting, delivered - {op.input})]
    states = []
    if waiting and (op.unknown or op.output == waiting[0]):
        states.append((waiting[1:], delivered | {waiting[0]}))
    if op.output in delivered or (op.output is None and not waiting):
        states.append(state)
    return states


def describe(state):
    return f"waiting {list(state[0])}, unacknowledged {sorted(state[1])}"
