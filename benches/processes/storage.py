"""Three servers with `--storage disk`: their memory and restart, and the CPU time of a write beside `memory`."""

import random
import re
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from harness import bench, parser
from store import cpu_seconds

SERVERS = (1, 2, 3)
BATCH_BYTES = 250_000
CLIENTS = 32
MEASURED_WRITES = 100_000


class Client:
    def __init__(self, port: int) -> None:
        self.stream = socket.create_connection(("127.0.0.1", port), 120).makefile("rwb")

    def send(self, *words: str) -> None:
        self.stream.write((f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode())
        self.stream.flush()

    def reply(self) -> str:
        line = self.stream.readline().decode().strip()
        is_string = line.startswith("$") and line != "$-1"
        return self.stream.read(int(line[1:]) + 2).decode().strip() if is_string else line

    def ask(self, *words: str) -> str:
        self.send(*words)
        return self.reply()

    def write(self, *words: str) -> None:
        while self.ask(*words) != "+OK":
            time.sleep(0.1)

    def info(self, name: str) -> str:
        return str(dict(re.findall(r"(\w+):(\S*)", self.ask("INFO")))[name])


class Cluster:
    def __init__(self, command: list[str], directory: Path, port: int) -> None:
        self.command = command
        self.directory = directory
        self.port = port
        self.processes: dict[int, subprocess.Popen[bytes]] = {}

    def start(self, server: int) -> None:
        peers = ",".join(f"n{peer}=127.0.0.1:{self.port + peer}" for peer in SERVERS)
        place = ["--id", f"n{server}", "--cluster", peers, "--listen", f"127.0.0.1:{self.port + 10 + server}"]
        command = [*self.command, *place, "--data", str(self.directory / f"n{server}"), "-q"]
        process = self.processes[server] = subprocess.Popen(command, stdout=subprocess.PIPE)
        if not (process.stdout and process.stdout.readline()):
            raise SystemExit(f"n{server} did not start")

    def kill(self, server: int) -> None:
        process = self.processes.pop(server)
        process.kill()
        process.wait()

    def connect(self, server: int) -> Client:
        return Client(self.port + 10 + server)

    def leader(self) -> int:
        self.connect(1).write("SET", "ready", "1")
        return max(self.processes, key=lambda server: self.connect(server).info("role") == "leader")

    def await_applied(self, server: int) -> None:
        goal = int(self.connect(self.leader()).info("commit_index"))
        client = self.connect(server)
        while int(client.info("applied_index")) < goal:
            time.sleep(0.1)

    def cpu_seconds(self) -> float:
        return sum(cpu_seconds(process.pid) for process in self.processes.values())

    def peak_megabytes(self) -> int:
        statuses = [Path(f"/proc/{process.pid}/status").read_text() for process in self.processes.values()]
        return max(int(status.split("VmHWM:")[1].split()[0]) * 1024 for status in statuses) // 10**6


@contextmanager
def running(cluster: Cluster) -> Iterator[Cluster]:
    try:
        for server in SERVERS:
            cluster.start(server)
        yield cluster
    finally:
        for server in list(cluster.processes):
            cluster.kill(server)


def fill(cluster: Cluster, keys: int, value: str) -> None:
    client = cluster.connect(cluster.leader())
    batch = max(1, BATCH_BYTES // len(value))
    for first in range(0, keys, batch):
        client.write("MSET", *[word for key in range(first, min(keys, first + batch)) for word in (f"{key:09}", value)])


def write_microseconds(cluster: Cluster, keys: int, value: str, seed: int) -> float:
    """The CPU time of all servers for a SET of a random key."""
    leader = cluster.leader()
    clients = [cluster.connect(leader) for _ in range(CLIENTS)]
    draws = random.Random(seed)
    before = cluster.cpu_seconds()

    written = 0
    while written < MEASURED_WRITES:
        for client in clients:
            client.send("SET", f"{draws.randrange(keys):09}", value)
        written += sum(client.reply() == "+OK" for client in clients)
    return (cluster.cpu_seconds() - before) / written * 1e6


def main() -> None:
    arguments = parser(__doc__)
    arguments.add_argument("--system", default="raft", choices=["raft", "cache"])
    arguments.add_argument("--megabytes", type=int, default=1000)
    arguments.add_argument("--value-bytes", type=int, default=1000)
    arguments.add_argument("--port", type=int, default=24800)
    options = arguments.parse_args()
    keys = options.megabytes * 10**6 // options.value_bytes
    value = "v" * options.value_bytes

    with bench(options) as setup:
        command = [str(setup.binary), "serve", options.system]
        with running(Cluster([*command, "--storage=disk"], setup.scratch / "disk", options.port)) as cluster:
            # The third server gets everything as a snapshot.
            cluster.kill(3)
            fill(cluster, keys, value)
            cluster.start(3)
            cluster.await_applied(3)

            on_disk = write_microseconds(cluster, keys, value, options.seed)
            reader = cluster.connect(3)
            if any(reader.ask("GET", f"{key:09}") != value for key in range(0, keys, keys // 1000)):
                raise SystemExit("a value is wrong")
            print(f"peak memory of a server with {options.megabytes} MB of values: {cluster.peak_megabytes()} MB")

            cluster.kill(3)
            cluster.start(3)
            cluster.await_applied(3)
            print(f"restart after a kill: {cpu_seconds(cluster.processes[3].pid):.2f} CPU seconds", flush=True)

        with running(Cluster(command, setup.scratch / "memory", options.port)) as cluster:
            fill(cluster, keys, value)
            in_memory = write_microseconds(cluster, keys, value, options.seed)
        print(f"a write: {on_disk:.0f} µs on disk, {in_memory:.0f} µs in memory; ratio {on_disk / in_memory:.2f}")


if __name__ == "__main__":
    main()
