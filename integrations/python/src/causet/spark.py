"""Runs `causet check` and `causet analyze` on Apache Spark: `python -m causet.spark check|analyze INPUT…`.

The command `causet` plans the work, merges the results and writes the report. It starts this module again as its
*engine*, which runs rounds of tasks and shuffles their output. Each task is a run of `causet worker`. `cli/engine.rs`
describes the pipes.

This module runs as `__main__`, so Spark sends its functions by value, and executors need not have the package.
"""

import argparse
import contextlib
import functools
import importlib.util
import json
import os
import queue
import struct
import subprocess
import sys
import tempfile
import threading
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import IO, Any, NoReturn

from causet._command import CausetError, executable

Frame = tuple[int, bytes]

DRIVER, END, FAILED = -1, -2, -3
FRAME_HEAD = "<qQ"
USAGE_ERROR = 2
# Finds the worker's own words in the stack traces that Spark wraps them in.
FAILURE = "causet worker failed"


@dataclass(frozen=True)
class Round:
    """Tasks that run side by side."""

    order: bytes
    # A block for each task, or the number of the shuffle that has a partition for each. Shuffles are numbered from 0.
    source: Sequence[bytes] | int
    # Of the shuffle that follows; 0: there is none.
    partitions: int


def write_message(to: IO[bytes], frames: Iterable[Frame]) -> None:
    for address, content in frames:
        to.write(struct.pack(FRAME_HEAD, address, len(content)))
        to.write(content)
    to.write(struct.pack(FRAME_HEAD, END, 0))
    to.flush()


def read_message(source: IO[bytes]) -> Iterator[Frame]:
    """Raises EOFError if the message is cut."""

    def exactly(length: int) -> bytes:
        if len(content := source.read(length)) < length:
            raise EOFError
        return content

    while True:
        address, length = struct.unpack(FRAME_HEAD, exactly(struct.calcsize(FRAME_HEAD)))
        if address == END:
            return
        yield address, exactly(length)


def run_task(binary: str, threads: int, order: bytes, number: int, blocks: Iterable[bytes]) -> Iterator[Frame]:
    """Streams blocks through a worker. Raises an error unless its output is complete and its exit code is 0."""

    def frames() -> Iterator[Frame]:
        yield number, order
        yield from ((number, block) for block in blocks)

    environment = {**os.environ, "RAYON_NUM_THREADS": str(threads)}
    with tempfile.TemporaryFile() as log:
        child = subprocess.Popen(
            [binary, "worker"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, env=environment
        )
        assert child.stdin
        assert child.stdout
        is_complete = False
        try:
            # A worker reads all before it writes, so one thread is enough.
            with contextlib.suppress(BrokenPipeError):
                write_message(child.stdin, frames())
            with contextlib.suppress(EOFError):
                yield from read_message(child.stdout)
                is_complete = True
            code = child.wait()
        finally:
            child.kill()
            child.wait()
            child.stdout.close()
            with contextlib.suppress(BrokenPipeError):
                child.stdin.close()
        if code != 0 or not is_complete:
            log.seek(0)
            said = " ".join(log.read().decode(errors="replace").split()).removeprefix("error: ")
            ending = f"signal {-code}" if code < 0 else f"exit code {code}"
            raise RuntimeError(f"{FAILURE} in task {number} with {ending}: {said or 'it left no message'}")


def serve(run: Callable[[Round], Iterable[bytes]], stop: Callable[[], None]) -> NoReturn:
    """Answers the driver on the standard streams, until it closes them. That also ends a round that is running."""
    requests = os.fdopen(os.dup(0), "rb")
    answers = os.fdopen(os.dup(1), "wb")
    # Whatever Java prints must not get into the answers.
    os.dup2(2, 1)
    rounds: queue.SimpleQueue[Round] = queue.SimpleQueue()

    def listen() -> None:
        try:
            while True:
                request, order, *blocks = (content for _, content in read_message(requests))
                fields = json.loads(request)
                source = blocks if fields["shuffle"] is None else fields["shuffle"]
                rounds.put(Round(order, source, fields["partitions"]))
        except EOFError:
            stop()
        finally:
            os._exit(0)

    threading.Thread(target=listen).start()
    while True:
        # Ctrl-C reaches the driver too, which then closes the streams.
        with contextlib.suppress(KeyboardInterrupt, BrokenPipeError):
            round = rounds.get()
            try:
                frames = [(DRIVER, reply) for reply in run(round)]
            except Exception as error:
                frames = [(FAILED, reason(error).encode(errors="replace"))]
            write_message(answers, frames)


def reason(error: Exception) -> str:
    """One line for the report. Spark's log has the rest."""
    lines = str(error).splitlines() or [type(error).__name__]
    own = next((line[line.index(FAILURE) :] for line in lines if f"{FAILURE} in task" in line), None)
    return own or "Spark: " + " ".join(line.strip() for line in lines[:2])


def spark_task(
    binary: str, is_shipped: bool, order: bytes, tasks: int, number: int, frames: Iterable[Frame]
) -> Iterable[Frame]:
    from pyspark import SparkFiles, TaskContext

    # After the partitions of a shuffle comes one for the driver.
    if number == tasks:
        return []
    context = TaskContext.get()
    path = SparkFiles.get(binary) if is_shipped else binary
    return run_task(path, context.cpus() if context else 1, order, number, (block for _, block in frames))


class SparkEngine:
    """Runs rounds as Spark jobs. Spark keeps the shuffles, and recomputes those of a lost executor."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.context: Any = None
        self.shuffles: list[Any] = []

    def connect(self) -> None:
        from pyspark import SparkConf, SparkContext

        # The executors of a local master use this Python; those of a cluster, the one that it is set up with.
        if (self.options.master or "local").startswith("local"):
            os.environ.setdefault("PYSPARK_PYTHON", sys.executable)
        conf = SparkConf().set("spark.ui.showConsoleProgress", "false")
        conf.setAll([tuple(setting.split("=", 1)) for setting in self.options.conf])
        self.context = SparkContext(self.options.master, conf.get("spark.app.name", "causet"), conf=conf)
        self.is_shipped = not self.options.executor_binary and not self.context.master.startswith("local")
        self.binary = self.options.executor_binary or os.path.abspath(executable())
        if self.is_shipped:
            self.context.addFile(self.binary)
            self.binary = os.path.basename(self.binary)

    def run(self, round: Round) -> list[bytes]:
        if self.context is None:
            self.connect()
        if isinstance(round.source, int):
            source = self.shuffles[round.source]
            tasks = source.getNumPartitions() - 1
        else:
            tasks = len(round.source)
            source = self.context.parallelize(list(enumerate(round.source)), tasks)
        task = functools.partial(spark_task, self.binary, self.is_shipped, round.order, tasks)
        output = source.mapPartitionsWithIndex(task)
        if round.partitions == 0:
            return [reply for _, reply in output.collect()]
        # Modulo the number of partitions, the driver's address is the last.
        self.shuffles.append(output.partitionBy(round.partitions + 1, int))
        return [reply for _, reply in self.context.runJob(self.shuffles[-1], iter, [round.partitions])]

    def stop(self) -> None:
        if self.context is not None:
            self.context.stop()


def setting(text: str) -> str:
    if "=" not in text:
        raise argparse.ArgumentTypeError("expected NAME=VALUE, such as spark.executor.memory=2g")
    return text


def parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m causet.spark",
        usage="%(prog)s check|analyze INPUT... [OPTION...]",
        description="Checks histories or analyzes traces on Apache Spark, with the reports and exit codes of causet.",
        epilog="`%(prog)s check --help` and `analyze --help` list the other options.",
        allow_abbrev=False,
        add_help=False,
    )
    parser.add_argument("--master", metavar="URL", help="such as spark://HOST:7077 [default: Spark's, else local[*]]")
    parser.add_argument(
        "--conf", metavar="NAME=VALUE", type=setting, action="append", default=[], help="a Spark setting; repeatable"
    )
    parser.add_argument(
        "--executor-binary", metavar="PATH", help="the command causet on the executors [default: send this machine's]"
    )
    return parser


def main(arguments: Sequence[str]) -> int:
    if arguments[:1] == ["--as-engine"]:
        engine = SparkEngine(parser().parse_args(arguments[1:]))
        serve(engine.run, engine.stop)
    options, rest = parser().parse_known_args(arguments)
    asks_for_help = bool({"-h", "--help"} & set(rest))
    if rest[:1] not in (["check"], ["analyze"]):
        parser().print_help(sys.stdout if asks_for_help else sys.stderr)
        return 0 if asks_for_help else USAGE_ERROR
    own = [f"--conf={setting}" for setting in options.conf]
    own += [f"--master={options.master}"] if options.master else []
    own += [f"--executor-binary={options.executor_binary}"] if options.executor_binary else []
    try:
        if not asks_for_help and importlib.util.find_spec("pyspark") is None:
            raise CausetError("pyspark is missing; install this package with its extra: causet[spark]")
        words = [sys.executable, "-m", "causet.spark", "--as-engine", *own]
        command = [executable(), "cluster", *(f"--engine={word}" for word in words), *rest]
        if os.name == "posix":
            os.execvp(command[0], command)
        return subprocess.call(command)
    except (CausetError, OSError) as error:
        print(f"causet: {error}", file=sys.stderr)
        return USAGE_ERROR


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
