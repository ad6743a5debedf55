"""Wraps the methods of libraries, where they offer no hook."""

from collections.abc import Callable, Generator
from contextlib import AbstractContextManager
from functools import wraps
from inspect import iscoroutinefunction, isgeneratorfunction
from typing import Any

Scope = AbstractContextManager[None]


def surround(owner: type, name: str, hook: Callable[..., Scope]) -> None:
    """Makes a method run in the scope that the hook returns."""
    original = getattr(owner, name)

    def generator(*args: Any, **kwargs: Any) -> Generator[Any, Any, Any]:
        with hook(*args, **kwargs):
            return (yield from original(*args, **kwargs))

    async def coroutine(*args: Any, **kwargs: Any) -> Any:
        with hook(*args, **kwargs):
            return await original(*args, **kwargs)

    def function(*args: Any, **kwargs: Any) -> Any:
        with hook(*args, **kwargs):
            return original(*args, **kwargs)

    wrapper = generator if isgeneratorfunction(original) else coroutine if iscoroutinefunction(original) else function
    setattr(owner, name, wraps(original)(wrapper))
