"""Keeps a failure to record away from the application, and reports it to the gate."""

from __future__ import annotations

from . import system

_reported: set[str] = set()


class Contained:
    """A reusable context manager that suppresses exceptions. `task` completes the sentence "could not …"."""

    def __init__(self, task: str) -> None:
        self.task = task

    def __enter__(self) -> None:
        pass

    def __exit__(self, _kind: object, error: BaseException | None, _traceback: object) -> bool:
        if not isinstance(error, Exception):
            return False
        self.report(error)
        return True

    def report(self, error: Exception) -> None:
        # The message is omitted, since it may quote private values.
        reason = f"the Python recorder could not {self.task}: {type(error).__name__}"
        if reason in _reported:
            return

        try:
            system.append(f"python-{system.random_id()}.lost", reason)
        except (OSError, RecursionError):
            # The only channel left is the test's output, which must not change.
            return
        _reported.add(reason)
