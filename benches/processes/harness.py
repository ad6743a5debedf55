"""What the benchmarks share: their common options, a cache of generated inputs, and the measurement of a process."""

import argparse
import dataclasses
import hashlib
import inspect
import multiprocessing
import os
import resource
import shlex
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any, ClassVar, Protocol

Command = Sequence[str | Path]

# A process that waits instead of computing is killed after this many times its limit of CPU time.
PATIENCE = 30


@dataclass(frozen=True)
class Run:
    command: str
    # None: it was killed at its limit.
    code: int | None
    cpu: float
    wall: float
    peak_bytes: int
    errors: str


def measure(command: Command, limit: int, folder: Path, output: Path | None = None) -> Run:
    """Runs the command in `folder` for at most `limit` CPU seconds, which other load does not shorten."""
    words = [str(word) for word in command]
    environment = {**os.environ, "GOMAXPROCS": "1"}
    with open(output or os.devnull, "wb") as out, tempfile.TemporaryFile() as err:
        start = time.monotonic()
        child = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=out, stderr=err, cwd=folder, env=environment)
        # Not in `preexec_fn`: that needs a full fork, which would add a millisecond to the child's time.
        resource.prlimit(child.pid, resource.RLIMIT_CPU, (limit, limit))
        timer = threading.Timer(limit * PATIENCE, os.kill, (child.pid, signal.SIGKILL))
        timer.start()
        try:
            _, status, usage = os.wait4(child.pid, 0)
        finally:
            timer.cancel()
        wall = time.monotonic() - start
        timer.join()
        code = child.returncode = os.waitstatus_to_exitcode(status)
        err.seek(0)
        errors = err.read(1000).decode(errors="replace").strip()
    killed, peak = code == -signal.SIGKILL, usage.ru_maxrss * 1024
    return Run(shlex.join(words), None if killed else code, usage.ru_utime + usage.ru_stime, wall, peak, errors)


class Shape(Protocol):
    """A dataclass that generates an input."""

    __dataclass_fields__: ClassVar[dict[str, Any]]

    def lines(self, seed: int) -> Iterable[str]: ...


def generate(shape: Shape, seed: int, path: Path) -> None:
    partial = path.with_suffix(f".{os.getpid()}")
    with partial.open("w") as file:
        file.writelines(f"{line}\n" for line in shape.lines(seed))
    partial.replace(path)


@dataclass(frozen=True)
class Bench:
    binary: Path
    seed: int
    # Generated inputs, which may outlive the run.
    cache: Path
    # Everything else, including what the binary converts: another binary may write it differently.
    scratch: Path

    def causet(self, *arguments: str | Path) -> Command:
        return [self.binary, *arguments, "--threads", "1", "--max-memory", "4GiB"]

    def file(self, shape: Shape, variant: int = 0) -> Path:
        """The generated input. Its name includes a hash of the generator, so that the cache is never out of date."""
        source = hashlib.sha256(Path(inspect.getfile(type(shape))).read_bytes()).hexdigest()[:6]
        fields = ((field, getattr(shape, field.name)) for field in dataclasses.fields(shape))
        name = "-".join(f"{field.name}={value}" for field, value in fields if value != field.default)
        path = self.cache / f"{name}-seed={self.seed}.{variant}-{source}.jsonl".replace("=", "_")
        if not path.exists():
            # A child's peak memory starts at that of its parent, so this process has to stay small.
            child = multiprocessing.Process(target=generate, args=(shape, self.seed * 100 + variant, path))
            child.start()
            child.join()
            if child.exitcode != 0:
                sys.exit(f"could not generate {path}")
        return path

    def converted(self, source: Path, to: str, folder: str = "") -> Path:
        path = self.scratch / folder / f"{source.stem}.{to}"
        if not path.exists():
            path.parent.mkdir(exist_ok=True)
            run = measure(self.causet("convert", source, "--to", f"{to}={path}"), 120, self.scratch)
            if run.code != 0:
                sys.exit(f"{run.command}: exit code {run.code}\n{run.errors}")
        return path


def existing(text: str) -> Path:
    if not Path(text).exists():
        raise argparse.ArgumentTypeError(f"{text} does not exist")
    return Path(text).absolute()


def parser(description: str | None) -> argparse.ArgumentParser:
    result = argparse.ArgumentParser(description=description)
    result.add_argument("causet", type=existing, help="an optimized binary")
    result.add_argument("--seed", type=int, default=1, help="of the generated inputs")
    result.add_argument("--only", metavar="WORD", default="", help="only rows whose name contains this")
    result.add_argument("--cache", metavar="DIR", type=Path, help="keep the generated inputs here, and reuse them")
    return result


@contextmanager
def bench(options: argparse.Namespace) -> Iterator[Bench]:
    with tempfile.TemporaryDirectory(prefix="causet-bench-") as scratch:
        cache = (options.cache or Path(scratch, "inputs")).absolute()
        cache.mkdir(parents=True, exist_ok=True)
        yield Bench(options.causet, options.seed, cache, Path(scratch))
