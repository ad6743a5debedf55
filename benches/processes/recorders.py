"""CPU time of tests with each recorder, beside the same tests with a log of their own or without a recording."""

import os
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from harness import Bench, Command, bench, measure, parser

INTEGRATIONS = Path(__file__).resolve().parents[2] / "integrations"
LIMIT_SECONDS = 120
RUNS = 5

# Each program takes the number of its operations or requests. With a second argument, the first two use a recorder.
PYTHON_HISTORY = """
import json, sys, time

count, store = int(sys.argv[1]), {}
calls = (("put", f"k{n % 50}", n) if n % 2 else ("get", f"k{n % 49}", None) for n in range(count))

def request(function, key, value):
    return store.get(key) if function == "get" else store.update({key: value})

if sys.argv[2:]:
    import causet

    recorder = causet.Recorder()
    client = recorder.client("ann")
    for arguments in calls:
        with client.call(*arguments) as call:
            call.ok(request(*arguments))
    recorder.write("history.jsonl")
else:
    log = []
    for function, key, value in calls:
        line = {"process": "ann", "f": function, "key": key, "input": value, "call": time.monotonic_ns()}
        log.append(line | {"output": request(function, key, value), "return": time.monotonic_ns(), "status": "ok"})
    with open("history.jsonl", "w") as file:
        file.writelines(json.dumps(line) + "\\n" for line in log)
"""
GO_HISTORY = """package main

import ("bufio"; "causet"; "encoding/json"; "os"; "strconv"; "time")

type line struct { Process, F, Key string; Input, Output any; Call, Return time.Duration; Status string }

func main() {
    count, _ := strconv.Atoi(os.Args[1])
    recorder, log, start := causet.NewRecorder(), []line{}, time.Now()
    client := recorder.Client("ann")
    for n := 0; n < count; n++ {
        key := "k" + strconv.Itoa(n%50)
        if len(os.Args) > 2 {
            client.Invoke("put", key, n).OK(nil)
        } else {
            log = append(log, line{"ann", "put", key, n, nil, time.Since(start), time.Since(start), "ok"})
        }
    }

    file, _ := os.Create("history.jsonl")
    buffered := bufio.NewWriter(file)
    encoder := json.NewEncoder(buffered)
    for n := range log {
        encoder.Encode(&log[n])
    }
    recorder.Write(buffered)
    buffered.Flush()
}
"""
FLASK_TESTS = """
import flask, sqlite3, sys, unittest

app, database = flask.Flask(__name__), sqlite3.connect(":memory:")
database.execute("CREATE TABLE items (id INTEGER PRIMARY KEY, stock INTEGER)")

@app.post("/items/<int:item>")
def add(item):
    with database:
        database.execute("INSERT INTO items VALUES (?, 1)", [item])
    return {"stock": database.execute("SELECT stock FROM items WHERE id = ?", [item]).fetchone()[0]}

class Items(unittest.TestCase):
    def test_add(self):
        client = app.test_client()
        for item in range(int(sys.argv[1])):
            self.assertEqual(client.post(f"/items/{item}").json, {"stock": 1})

unittest.main(argv=["tests"])
"""
NODE_TESTS = """
const assert = require("node:assert"), http = require("node:http"), { DatabaseSync } = require("node:sqlite");

const database = new DatabaseSync(":memory:");
database.exec("CREATE TABLE items (id INTEGER PRIMARY KEY, stock INTEGER)");
const server = http.createServer((request, response) => {
  const item = Number(request.url.split("/").at(-1));
  database.prepare("INSERT INTO items VALUES (?, 1)").run(item);
  response.end(JSON.stringify(database.prepare("SELECT stock FROM items WHERE id = ?").get(item)));
});

require("node:test")("add", async () => {
  await new Promise((listening) => server.listen(0, "127.0.0.1", listening));
  for (let item = 0; item < Number(process.argv[2]); item++) {
    const response = await fetch(`http://127.0.0.1:${server.address().port}/items/${item}`, { method: "POST" });
    assert.deepEqual(await response.json(), { stock: 1 });
  }
  server.close();
});
"""


@dataclass(frozen=True)
class Pair:
    plain: Command
    recorded: Command


def python_history(setting: Bench, count: int) -> Pair:
    (setting.scratch / "history.py").write_text(PYTHON_HISTORY)
    command = ["env", f"PYTHONPATH={INTEGRATIONS / 'python/src'}", sys.executable, "history.py", str(count)]
    return Pair(command, [*command, "recorded"])


def go_history(setting: Bench, count: int) -> Pair:
    (setting.scratch / "history.go").write_text(GO_HISTORY)
    module = f"module history\ngo 1.19\nrequire causet v0.0.0\nreplace causet => {INTEGRATIONS / 'go'}\n"
    (setting.scratch / "go.mod").write_text(module)
    subprocess.run(["go", "build", "history.go"], cwd=setting.scratch, check=True)
    return Pair(["./history", str(count)], ["./history", str(count), "recorded"])


def gated(setting: Bench, command: Command) -> Pair:
    """The time with the gate includes its checks."""
    return Pair(command, [setting.binary, "gate", "--threads", "1", "--run", "--", *command])


def flask_tests(setting: Bench, count: int) -> Pair:
    (setting.scratch / "tests.py").write_text(FLASK_TESTS)
    return gated(setting, [sys.executable, "tests.py", str(count)])


def node_tests(setting: Bench, count: int) -> Pair:
    (setting.scratch / "tests.cjs").write_text(NODE_TESTS)
    return gated(setting, ["node", "tests.cjs", str(count)])


@dataclass(frozen=True)
class Row:
    name: str
    prepare: Callable[[Bench, int], Pair]
    counts: list[int]


ROWS = [
    Row("history in Python", python_history, [100, 200_000]),
    Row("history in Go", go_history, [100, 200_000]),
    Row("gate --run, Flask", flask_tests, [20, 5_000]),
    Row("gate --run, Node.js", node_tests, [20, 5_000]),
]


def cpu_seconds(command: Command, folder: Path) -> float:
    run = measure(command, LIMIT_SECONDS, folder)
    if run.code != 0:
        sys.exit(f"{run.command}: exit code {run.code}\n{run.errors}")
    return run.cpu


def main() -> None:
    options = parser(__doc__).parse_args()
    with bench(options) as setting:
        # An installed package has its bytecode, but the checkout must get none.
        os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
        os.environ["PYTHONPYCACHEPREFIX"] = str(setting.scratch / "bytecode")

        for row in (row for row in ROWS if options.only in row.name):
            for count in row.counts:
                pair = row.prepare(setting, count)
                plain = min(cpu_seconds(pair.plain, setting.scratch) for _ in range(RUNS))
                recorded = min(cpu_seconds(pair.recorded, setting.scratch) for _ in range(RUNS))
                times = f"{plain * 1000:7,.0f} ms {recorded * 1000:7,.0f} ms"
                print(f"{row.name:<20} {count:7,} {times} {recorded / plain:5.1f}x", flush=True)


if __name__ == "__main__":
    main()
