"""Runs code before a process leaves in a way that skips `atexit`, as the workers of RQ and `multiprocessing` do."""

import os
import signal
import threading
from collections.abc import Callable
from contextlib import AbstractContextManager
from functools import wraps
from typing import NoReturn

# The process leaves inside of this context.
Farewell = Callable[[], AbstractContextManager[None]]


def surround_immediate_exit(farewell: Farewell) -> None:
    leave = os._exit

    @wraps(leave)
    def leave_after_farewell(status: int) -> NoReturn:
        with farewell():
            leave(status)

    os._exit = leave_after_farewell


def surround_termination(farewell: Farewell) -> bool:
    """Handles SIGTERM if it would kill the process, which it then still does. Returns false outside the main thread."""
    if threading.current_thread() is not threading.main_thread():
        return False

    current_handler = signal.getsignal

    def terminate(number: int, _frame: object) -> None:
        # A later handler that calls its predecessor has replaced the default action.
        if current_handler(number) is not terminate:
            return

        signal.signal(number, signal.SIG_DFL)
        with farewell():
            signal.raise_signal(number)

    # The first process of a container ignores the signal by default.
    if signal.getsignal(signal.SIGTERM) == signal.SIG_DFL and os.getpid() != 1:
        signal.signal(signal.SIGTERM, terminate)
        _report_as_default(terminate)
    return True


def _report_as_default(handler: object) -> None:
    """An application that replaces a handler often calls it, and exits by itself only if there was none."""

    def hiding(function: Callable[..., object]) -> Callable[..., object]:
        @wraps(function)
        def hidden(*arguments: object, **keywords: object) -> object:
            found = function(*arguments, **keywords)
            return signal.SIG_DFL if found is handler else found

        return hidden

    for name in ("signal", "getsignal"):
        setattr(signal, name, hiding(getattr(signal, name)))
