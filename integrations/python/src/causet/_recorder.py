"""Records the operations of threads and asyncio tasks, and writes them as JSON lines with one operation each.

Times come from the monotonic clock, are taken under one lock, and increase strictly. So a coarse clock can't make a
read concurrent with a write that had returned before it.
"""

import contextlib
import os
import tempfile
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from types import TracebackType
from typing import NoReturn

from causet import _gate
from causet._command import StrPath, check
from causet._report import Report
from causet._values import RecordingError, encode

# Readers take the lines of these processes for faults, as in Jepsen.
_RESERVED_NAMES = ("nemesis", ":nemesis")
# The first line states the unit of all times, and that a recorder wrote the file, so that a dict is read as a value.
_FILE_FIELDS = {"time_unit": "ns", "recorder": "causet"}


@dataclass(slots=True)
class _Line:
    """An operation or a fault. Each part is JSON text with a comma before every field but the line's first."""

    call: str
    outcome: str = ""
    server: str = ""
    is_fault: bool = False


class Recorder:
    """The history of a test. Any thread or task of the process that created it may use it.

    recorder = causet.Recorder()
    with recorder.client("ann").call("get", "x") as call:
        call.ok(store.get("x"))
    recorder.assert_holds(model="kv")
    """

    def __init__(self) -> None:
        # Reentrant, because the garbage collector may close an abandoned coroutine, and so end its call, at any time.
        self._lock = threading.RLock()
        self._clients: dict[str, Client] = {}
        self._lines: list[_Line] = []
        self._pid = os.getpid()
        self._start_ns = time.monotonic_ns()
        self._last_ns = 0
        self._asserted_ns: int | None = None
        # Kept because the exception may end only a worker thread or a task, and not the test.
        self._first_error: RecordingError | None = None

    def client(self, name: str | int) -> "Client":
        """The client with this name: a session that makes one call at a time. Give each thread or task its own."""
        name = str(name)
        if "#" in name or name in _RESERVED_NAMES:
            self._refuse(f"the name {name!r} is reserved: a client is not called nemesis, and has no # in its name")
        with self._lock:
            if name not in self._clients:
                self._clients[name] = Client(self, name)
            return self._clients[name]

    def fault(self, name: str) -> "Fault":
        """A fault, such as "kill the primary", for `with` or `async with`. Inject and repair it inside the block."""
        return Fault(self, name)

    def write(self, path: StrPath) -> None:
        """Writes the history so far in the format `jsonl`. Calls that are still open have an unknown outcome in it."""
        with self._lock:
            if self._first_error is not None:
                raise RecordingError(f"the recording is incomplete: {self._first_error}") from self._first_error
            fields = self._fields_of_lines()
        Path(path).parent.mkdir(parents=True, exist_ok=True)
        with open(path, "w", encoding="utf-8", newline="\n") as file:
            file.writelines(f"{{{line}}}\n" for line in fields)

    def check(
        self,
        *,
        model: StrPath | None = None,
        model_command: str | Sequence[StrPath] | None = None,
        property: str | Sequence[str] = (),
        model_options: Mapping[str, object] | None = None,
        timeout: float | None = None,
        config: StrPath | None = None,
        args: Sequence[str] = (),
        path: StrPath | None = None,
    ) -> Report:
        """Checks the history so far, with the options of `causet.check`. With `path`, the history is kept there."""
        with self._file(path) as file:
            self.write(file)
            return check(
                file,
                model=model,
                model_command=model_command,
                property=property,
                model_options=model_options,
                timeout=timeout,
                config=config,
                args=args,
            )

    def assert_holds(
        self,
        *,
        model: StrPath | None = None,
        model_command: str | Sequence[StrPath] | None = None,
        property: str | Sequence[str] = (),
        model_options: Mapping[str, object] | None = None,
        timeout: float | None = None,
        config: StrPath | None = None,
        args: Sequence[str] = (),
        path: StrPath | None = None,
    ) -> None:
        """Checks the history, and raises `AssertionError` with the counterexample; see `Report.assert_holds`.

        With `config`, it also passes if the baseline and the suppressions of that `causet.toml` accept every violation.
        """
        __tracebackhide__ = True
        if config is not None:
            args = [f"--assertion={_gate.current_test()}", *args]

        last_ns = self._last_ns
        report = self.check(
            model=model,
            model_command=model_command,
            property=property,
            model_options=model_options,
            timeout=timeout,
            config=config,
            args=args,
            path=path,
        )
        self._asserted_ns = last_ns
        try:
            if config is None:
                report.assert_holds()
            else:
                report._assert_accepted()
        except AssertionError:
            _gate.tell_failure(report)
            raise
        _gate.tell_pass(report)

    def _is_asserted(self) -> bool:
        """Whether nothing happened since the last `assert_holds`. The result of a `check` may have been ignored."""
        return self._asserted_ns == self._last_ns and self._first_error is None

    def _fields_of_lines(self) -> list[str]:
        """The text of each line without its braces. The caller holds the lock."""
        first_operation = next((index for index, line in enumerate(self._lines) if not line.is_fault), None)
        if first_operation is None:
            return []

        fields = [line.call + line.server + line.outcome for line in self._lines]
        # Readers recognize the format by the first line, so that must be an operation even if a fault began earlier.
        first = fields.pop(first_operation)
        first += "".join(self._field(name, text) for name, text in _FILE_FIELDS.items())
        return [first, *fields]

    @contextlib.contextmanager
    def _file(self, path: StrPath | None) -> Iterator[StrPath]:
        if path is not None:
            yield path
            return
        with tempfile.TemporaryDirectory(prefix="causet-") as folder:
            yield Path(folder, "history.jsonl")

    def _tick(self) -> int:
        """The time of a new event. The caller holds the lock."""
        now = time.monotonic_ns() - self._start_ns
        self._last_ns = max(now, self._last_ns + 1)
        return self._last_ns

    def _encode(self, value: object) -> str:
        try:
            return encode(value)
        except RecordingError as error:
            self._first_error = self._first_error or error
            raise

    def _field(self, name: str, text: object) -> str:
        """An optional field with the comma before it."""
        if text is None:
            return ""
        return f',"{name}":{self._encode(str(text))}'

    def _refuse_other_process(self) -> None:
        if os.getpid() != self._pid:
            self._refuse("the recorder belongs to another process, which would never see this call; use threads")

    def _refuse(self, message: str) -> NoReturn:
        error = RecordingError(message)
        self._first_error = self._first_error or error
        raise error


class Client:
    """A session that makes one call at a time; see `Recorder.client`.

    A call with an unknown outcome may take effect at any later time, but it does not end the session: the client's
    completed operations keep their order.
    """

    def __init__(self, recorder: Recorder, name: str) -> None:
        self._recorder = recorder
        self._name = name
        self._session = 1
        self._has_open_call = False

    def call(
        self,
        function: str,
        key: object = None,
        input: object = None,
        *,
        promise: str | None = None,
        server: str | None = None,
    ) -> "Call":
        """An operation, for `with` or `async with`. Send the request inside the block.

        `promise` is the property that this operation must satisfy, such as "sequential". `server` is the server that
        gets the request; the outcome can name another.
        """
        return Call(self, function, key, input, promise, server)

    def new_session(self) -> None:
        """Continues as a new process, such as `ann#2`, after the client reconnected or its session expired.

        The new session holds none of the old one's locks, and need not see what that one wrote or read.
        """
        with self._recorder._lock:
            if self._has_open_call:
                self._recorder._refuse(f"client {self._name} begins a new session while a call is open; end that first")
            self._session += 1

    def _process(self) -> str:
        return self._name if self._session == 1 else f"{self._name}#{self._session}"


class Call:
    """An operation that begins with its block, and ends with `ok`, `fail` or `unknown`.

    If an exception leaves the block before that, including a timeout or a cancellation, the outcome is unknown, and the
    name of the exception's type is the error. Leaving it otherwise without an outcome is a `RecordingError`: a read
    without its result would test nothing.
    """

    def __init__(
        self, client: Client, function: str, key: object, input: object, promise: str | None, server: str | None
    ) -> None:
        self._client = client
        self._recorder = client._recorder
        self._function = function
        self._key = key
        self._input = input
        self._promise = promise
        self._server = server
        self._line: _Line | None = None
        self._is_open = False
        self._was_given_up = False

    def __enter__(self) -> "Call":
        client, recorder = self._client, self._recorder
        recorder._refuse_other_process()
        function, key, input = map(recorder._encode, (self._function, self._key, self._input))
        promise, server = recorder._field("promise", self._promise), recorder._field("server", self._server)

        with recorder._lock:
            if self._line is not None:
                recorder._refuse(f"the call of {self._function} is used twice; each attempt is a call of its own")
            if client._has_open_call:
                recorder._refuse(
                    f"client {client._name} calls {self._function} while its previous call is open; "
                    "give each thread or task its own client"
                )

            process = recorder._encode(client._process())
            call = f'"process":{process},"f":{function},"key":{key},"input":{input}{promise},"call":{recorder._tick()}'
            self._line = _Line(call, outcome=',"status":"info"', server=server)
            recorder._lines.append(self._line)
            client._has_open_call = self._is_open = True
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        with self._recorder._lock:
            if not self._is_open:
                return
            self.unknown(error=None if kind is None else kind.__name__)
        if kind is None:
            self._recorder._refuse(
                f"the call of {self._function} has no outcome; end it with ok(), fail() or unknown()"
            )

    async def __aenter__(self) -> "Call":
        return self.__enter__()

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        self.__exit__(kind, error, traceback)

    def ok(self, output: object = None, *, server: str | None = None) -> None:
        """The operation happened and returned this. `server` is the server that answered."""
        self._end("ok", f',"output":{self._recorder._encode(output)}', server)

    def fail(self, *, error: str | None = None, server: str | None = None) -> None:
        """The operation certainly did not happen and never will, as when the server refused it. Not for timeouts."""
        self._end("fail", self._recorder._field("error", error), server)

    def unknown(self, *, error: str | None = None, server: str | None = None) -> None:
        """The operation may have happened, or may still happen."""
        self._end("info", self._recorder._field("error", error), server)

    def _end(self, status: str, result: str, server: str | None) -> None:
        recorder = self._recorder
        server_field = recorder._field("server", server)

        with recorder._lock:
            if self._was_given_up:
                return  # A response after the client gave up; `unknown` allows for it.
            line = self._line
            if line is None or not self._is_open:
                recorder._refuse(f"the call of {self._function} is not open; end it once, inside its block")

            line.server = server_field or line.server
            line.outcome = f'{result},"status":"{status}"'
            if status == "info":
                self._was_given_up = True
            else:
                line.outcome = f',"return":{recorder._tick()}{line.outcome}'
            self._client._has_open_call = self._is_open = False


class Fault:
    """A fault that is active during its block; see `Recorder.fault`. Faults may overlap."""

    def __init__(self, recorder: Recorder, name: str) -> None:
        self._recorder = recorder
        self._name = name
        self._line: _Line | None = None

    def __enter__(self) -> None:
        recorder = self._recorder
        recorder._refuse_other_process()
        name = recorder._field("f", str(self._name))

        with recorder._lock:
            if self._line is not None:
                recorder._refuse(f"the fault {self._name!r} is used twice; call fault() for each injection")
            self._line = _Line(f'"process":"nemesis"{name},"call":{recorder._tick()}', is_fault=True)
            recorder._lines.append(self._line)

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        recorder = self._recorder
        with recorder._lock:
            if self._line is None:
                recorder._refuse(f"the fault {self._name!r} ends before it began")
            was_asserted = recorder._is_asserted()
            self._line.outcome = f',"return":{recorder._tick()}'

            # An assertion inside the block has seen every operation, so the fixture need not check them again.
            if was_asserted:
                recorder._asserted_ns = recorder._last_ns

    async def __aenter__(self) -> None:
        self.__enter__()

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        self.__exit__(kind, error, traceback)
