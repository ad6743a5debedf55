"""CPU time of a check with a model in Python, Python included, beside the same check with the built-in model."""

import sys

from harness import bench, measure, parser
from histories import History

REGISTER = """
def initial():
    return None

def step(value, op):
    if op.function == "put":
        return [op.input]
    return [value] if op.unknown or op.output == value else []
"""
READ_ONLY = """
def read_only(op):
    return op.function == "get"
"""
OPERATIONS, KEYS = 100_000, 100
# The history and the exit code of its check.
ROWS = {
    "10 clients": (History("kv", OPERATIONS, 10, KEYS), 0),
    "10 clients, a stale read": (History("kv", OPERATIONS, 10, KEYS, flaw="stale"), 1),
    "10 clients, 1 % timed out": (History("kv", OPERATIONS, 10, KEYS, lost=1), 0),
    "100 clients": (History("kv", OPERATIONS, 100, KEYS), 0),
    "500 clients": (History("kv", OPERATIONS, 500, KEYS), 0),
    "500 clients, 5 values": (History("kv", OPERATIONS, 500, KEYS, values=5), 0),
}
LIMIT_SECONDS = 60


def main() -> None:
    options = parser(__doc__).parse_args()
    print(f"| {OPERATIONS:,} operations on {KEYS} keys | built in | Python | with `read_only` |\n|---|---|---|---|")
    with bench(options) as setup:
        (setup.scratch / "plain.py").write_text(REGISTER)
        (setup.scratch / "marked.py").write_text(REGISTER + READ_ONLY)
        for name, (history, code) in ROWS.items():
            if options.only not in name:
                continue
            commands = [
                setup.causet("check", setup.file(history), "--model", m) for m in ("kv", "plain.py", "marked.py")
            ]
            runs = [measure(command, LIMIT_SECONDS, setup.scratch) for command in commands]
            for run in runs:
                if run.code not in (code, None):
                    sys.exit(f"{run.command}: exit code {run.code}\n{run.errors}")
            cells = [
                "undecided" if run.code is None else f"{run.cpu:.2f} s ({run.cpu / runs[0].cpu:.0f}x)" for run in runs
            ]
            print(f"| {name} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
