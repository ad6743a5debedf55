"""An engine without Spark, which runs one task after the other. Its argument is a fault to commit, if any."""

import os
import sys

from causet import executable
from causet.spark import DRIVER, Round, run_task, serve

fault = sys.argv[1] if len(sys.argv) > 1 else None
shuffles: list[list[list[bytes]]] = []


def run(round: Round) -> list[bytes]:
    is_first = not isinstance(round.source, int)
    inputs = [[block] for block in round.source] if is_first else shuffles[round.source]
    replies: list[bytes] = []
    partitions: list[list[bytes]] = [[] for _ in range(round.partitions)]
    # Backwards, because a shuffle promises no order.
    for number, blocks in reversed(list(enumerate(inputs))):
        if fault == "lose-late" and len(shuffles) > 1 and round.source == 0:
            blocks = blocks[1:]
        elif fault == "lose-steps" and round.source == 2:
            blocks = []
        elif fault == "damage-block" and not is_first:
            blocks = [block[: len(block) // 2] for block in blocks]
        for address, content in run_task(executable(), 1, round.order, number, blocks):
            (replies if address == DRIVER else partitions[address]).append(content)
    if round.partitions:
        shuffles.append(partitions)
        fullest = max(partitions, key=len)
        if fault == "lose-block" or (fault == "lose-answer" and round.partitions == 1):
            fullest.pop()
        elif fault == "repeat-block":
            fullest.append(fullest[0])
        elif fault == "misplace-block":
            next(other for other in partitions if other is not fullest).append(fullest.pop())
    elif fault == "lose-reply":
        replies.pop()
    elif fault == "repeat-reply":
        replies[0] = replies[1]
    elif fault == "die":
        os._exit(1)
    return replies


serve(run, lambda: None)
