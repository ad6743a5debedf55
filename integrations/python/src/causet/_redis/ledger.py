"""Numbers the commands of a process, and marks that it is alive and that it has ended.

`crates/traces/src/extract/numbering.rs` describes the attributes, and finds the gaps.
"""

import logging
import os
import secrets
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from copy import copy
from threading import Event, Lock, RLock, Thread
from typing import Any

from opentelemetry.context import Context

from causet._redis.exits import surround_termination
from causet._redis.exporters import drop_connections
from causet._redis.selection import Selection

MARK_PERIOD_SECONDS = 1.0
# How long the export of the last spans may delay an exit that would be immediate.
MAX_EXIT_DELAY_SECONDS = 1.0


@contextmanager
def contained() -> Iterator[None]:
    """Keeps our errors from the application. What stays unrecorded makes the verdict unknown."""
    try:
        yield
    except Exception as error:
        logging.getLogger("causet").warning("a Redis command was not recorded: %s", type(error).__name__)


class Ledger:
    def __init__(self, selection: Selection | None) -> None:
        self.selection = selection
        # The instrumentation's tracer without its sampler.
        self.tracer: Any = None
        self._has_warned = False
        self._may_share_connections = False
        self._renew()
        if hasattr(os, "register_at_fork"):
            os.register_at_fork(after_in_child=self._renew_in_child)

    def _renew_in_child(self) -> None:
        self._renew()
        self._may_share_connections = True

    def _renew(self) -> None:
        # A signal handler or a finalizer may send a command.
        self._lock = RLock()
        self._flush_lock = Lock()
        self._process = secrets.token_hex(8)
        self._issued = 0
        # The first numbers of the calls that are running, in ascending order.
        self._running: dict[int, None] = {}
        self._last_record = 0.0
        self._is_announced = False
        self._has_seen_sigterm_action = False
        self._ended = Event()

    def attach(self, tracer: Any) -> None:
        """Exports the marks through a tracer of the SDK, the last one just before the SDK shuts down."""
        from opentelemetry.sdk.trace.sampling import ALWAYS_ON

        with self._lock:
            if self.tracer is not None:
                return
            unsampled = copy(tracer)
            unsampled.sampler = ALWAYS_ON
            self.tracer = unsampled
        shutdown = tracer.span_processor.shutdown

        def end_and_shutdown(*args: Any, **kwargs: Any) -> Any:
            if self._is_announced and not self._ended.is_set():
                self._ended.set()
                self._mark("end")
            return shutdown(*args, **kwargs)

        tracer.span_processor.shutdown = end_and_shutdown

    def warn_of_sdk(self) -> None:
        if not self._has_warned:
            self._has_warned = True
            logging.getLogger("causet").warning(
                "this OpenTelemetry SDK is not supported: not all Redis commands can be numbered, "
                "so a lost span may look like a violation"
            )

    def announce(self) -> None:
        """Starts the marks, unless this process already has."""
        # By its first command, an application has usually installed its own handler.
        if self.tracer is not None and not self._has_seen_sigterm_action:
            self._has_seen_sigterm_action = surround_termination(self.leaving)

        with self._lock:
            if self._is_announced or self.tracer is None:
                return
            self._is_announced = True
        self._mark("alive")
        # No thread can start while the interpreter exits.
        with suppress(RuntimeError):
            Thread(target=self._keep_marking, name="causet-redis-marks", daemon=True).start()

    @contextmanager
    def leaving(self) -> Iterator[None]:
        """Exports the end of a process that is about to die without shutting its SDK down."""
        exported, survived = Event(), Event()

        def end() -> None:
            # The lock keeps other threads from sending commands after the mark.
            with self._lock:
                self._mark("end")
                self._flush()
                exported.set()
                survived.wait()

        # The export may hang, and a signal may have interrupted the holder of any lock. Nothing may prevent the exit.
        with suppress(BaseException):
            if self._is_announced and not self._ended.is_set():
                Thread(target=end, name="causet-redis-end", daemon=True).start()
                exported.wait(MAX_EXIT_DELAY_SECONDS)
        try:
            yield
        finally:
            survived.set()

    def begin(self, count: int) -> range:
        with self._lock:
            self._issued += count
            numbers = range(self._issued - count + 1, self._issued + 1)
            self._running[numbers.start] = None
            return numbers

    def finish(self, numbers: range, span: Any) -> None:
        """`span` is `None` if the commands are not recorded."""
        with self._lock:
            self._running.pop(numbers.start, None)
        if span is not None:
            self._stamp(span, numbers)

    def _stamp(self, span: Any, numbers: range) -> None:
        with self._lock:
            attributes = {
                "causet.redis.process": self._process,
                "causet.redis.number": numbers.start,
                "causet.redis.commands": len(numbers),
                "causet.redis.issued": self._issued,
                "causet.redis.settled": next(iter(self._running), self._issued + 1) - 1,
            }
            self._last_record = time.monotonic()
        span.set_attributes(attributes)

    @contained()
    def _mark(self, kind: str) -> None:
        span = self.tracer.start_span("causet.redis.mark", Context(), attributes={"causet.redis.mark": kind})
        if self.selection:
            span.set_attribute("causet.redis.keys", str(self.selection))
        following = self._issued + 1
        self._stamp(span, range(following, following))
        span.end()

    def _flush(self) -> None:
        """Only for our own threads: a pool's lock may have been held at the fork, which must not block the worker."""
        with self._flush_lock:
            if self._may_share_connections:
                drop_connections(self.tracer.span_processor)
                self._may_share_connections = False
        with suppress(Exception):
            self.tracer.span_processor.force_flush()

    def _keep_marking(self) -> None:
        # A process that is killed before its first export would otherwise leave no sign.
        self._flush()
        while not self._ended.wait(MARK_PERIOD_SECONDS):
            if time.monotonic() - self._last_record > MARK_PERIOD_SECONDS / 2:
                self._mark("alive")
