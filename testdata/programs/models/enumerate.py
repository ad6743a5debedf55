"""Compares Causet with an enumeration of all orders, on random histories of the example models and of some others.

usage: enumerate.py CAUSET FOLDER HISTORIES
"""

import json
import random
import runpy
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

# Several next states, a mutable state, and the process.
OWNERS = """
def initial(): return {"holders": [], "closed": False}
def step(state, op):
    if op.function == "enter":
        joined = [{**state, "holders": sorted([*state["holders"], op.process]), "closed": c} for c in (False, True)]
        is_open = not state["closed"] and len(state["holders"]) < 2
        return (joined if is_open else [state]) if op.unknown or op.output == is_open else []
    if op.function == "leave":
        return [{"holders": [p for p in state["holders"] if p != op.process], "closed": False}]
    return [state] if op.unknown or op.output == len(state["holders"]) else []
def read_only(op): return op.function == "count"
"""
# The keys of one history share a state.
REVISIONS = """
def initial(): return 0, frozenset()
def step(state, op):
    revision, keys = state
    if op.function == "touch":
        return [(revision + 1, keys | {op.key})] if op.unknown or op.output == revision % 3 else []
    return [state] if op.unknown or op.output == (op.key in keys) else []
def partition(op): return op.key.split("/")[0]
"""
EXAMPLES = Path(__file__).parents[3] / "examples/models"
BOOLEANS, NOTHING = [True, False], [None]
# The source, the options, and for each function its inputs and its outputs.
MODELS = {
    "lease": (
        (EXAMPLES / "lease.py").read_text(),
        {},
        {"acquire": (NOTHING, [None, 1, 2, 3]), "write": ([1, 2], BOOLEANS)},
    ),
    "limiter": (
        (EXAMPLES / "rate_limiter.py").read_text(),
        {"capacity": 2},
        {"take": (NOTHING, BOOLEANS), "refill": ([1], NOTHING)},
    ),
    "queue": (
        (EXAMPLES / "redelivery.py").read_text(),
        {},
        {"send": ([1, 2, 3], NOTHING), "ack": ([1, 2], NOTHING), "receive": (NOTHING, [None, 1, 2, 3])},
    ),
    "owners": (OWNERS, {}, {"enter": (NOTHING, BOOLEANS), "leave": (NOTHING, NOTHING), "count": (NOTHING, [0, 1, 2])}),
    "revisions": (REVISIONS, {}, {"touch": (NOTHING, [0, 1, 2]), "has": (NOTHING, BOOLEANS)}),
}


def generate(rng, model, initial, functions, keys):
    """A history that is mostly right: its operations took effect at their moments, and a few results are wrong."""
    state, operations, free_at = initial, [], {}
    for moment in range(0, 3 * rng.randint(2, 7), 3):
        process = str(rng.choice([p for p in range(9) if free_at.get(str(p), -1) < moment][:3]))
        function = rng.choice(list(functions))
        inputs, outputs = functions[function]
        op = SimpleNamespace(process=process, function=function, key=rng.choice(keys), input=rng.choice(inputs))
        op.unknown = False
        for op.output in rng.sample(outputs, len(outputs)):
            if (states := model["step"](state, op)) or rng.random() < 0.15:
                break
        state = rng.choice(states or [state])
        op.call = max(moment - rng.randint(0, 6), free_at.get(process, -9) + 1)
        free_at[process] = op.ret = moment + rng.randint(0, 6)
        if rng.random() < 0.2:
            op.unknown, op.output, op.ret, free_at[process] = True, None, None, 1000
        operations.append(op)
    return operations


def is_linearizable(step, state, rest):
    first_return = min((op.ret for op in rest if not op.unknown), default=None)
    return first_return is None or any(
        is_linearizable(step, next_state, [other for other in rest if other is not op])
        for op in rest
        if op.call <= first_return
        for next_state in step(state, op)
    )


def main():
    causet, folder, count = sys.argv[1], Path(sys.argv[2]), int(sys.argv[3])
    for name, (source, options, functions) in MODELS.items():
        rng, path = random.Random(name), folder / f"{name}.py"
        path.write_text(source)
        model = runpy.run_path(str(path))
        initial, is_shared = model["initial"](**options), "partition" in model
        expected, lines = set(), []
        # Each history is a partition of one file.
        for number in range(count):
            operations = generate(rng, model, initial, functions, [f"{number}/x", f"{number}/y"][: 1 + is_shared])
            if not is_linearizable(model["step"], initial, operations):
                expected.add(number)
            for op in operations:
                record = {"process": f"{number}-{op.process}", "f": op.function, "key": op.key, "input": op.input}
                ending = {"status": "info"} if op.unknown else {"output": op.output, "return": op.ret}
                lines.append(json.dumps({**record, "call": op.call, **ending}))
        (folder / name).write_text("\n".join(lines))
        command = [causet, "check", folder / name, "--model", path, "--report", "json"]
        command += [f"--model-option={option}={value}" for option, value in options.items()]
        [result] = json.loads(subprocess.run(command, stdout=subprocess.PIPE).stdout)["results"]
        found = {int(example["partition"].split("/")[0]) for example in result["counterexamples"]}
        assert count / 20 < len(expected) < count * 0.8, f"{name}: {len(expected)} violated histories test too little"
        assert found == expected, f"{name}: the verdicts differ for {sorted(found ^ expected)}"
        print(f"{name}: {len(expected)} of {count} violated")


main()
