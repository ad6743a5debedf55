"""Wraps the methods of libraries, where they offer no hook."""

import gc
import sys
from collections.abc import Callable, Generator
from contextlib import AbstractContextManager
from functools import wraps
from inspect import iscoroutinefunction, isgeneratorfunction, unwrap
from types import FunctionType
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


def forward(function: Any, args: Any, kwargs: Any) -> Any:
    return function(*args, **kwargs)


def surround_native(owner: type, name: str, hook: Callable[..., Scope]) -> None:
    """Makes a method of a class that is written in C run in the scope that the hook returns.

    A subclass would show in `type(connection)`, and miss the objects of the application's own factories. So this writes
    to the dictionary of the class. That suffices for a method without a slot, if no code has called it yet.
    """
    # The class outlives its module, which a test may import again.
    original = unwrap(vars(owner)[name])
    is_finalizing = sys.is_finalizing

    @wraps(original)
    def method(*args: Any, **kwargs: Any) -> Any:
        # A destructor may close its connection after the interpreter has cleared our globals.
        if is_finalizing():
            return original(*args, **kwargs)

        # A warning from C belongs to the module of the innermost frame, and the project's filters may name that module.
        call = FunctionType(forward.__code__, (sys._getframe().f_back or sys._getframe()).f_globals)
        with hook(*args, **kwargs):
            return call(original, args, kwargs)

    try:
        setattr(owner, name, method)
    except TypeError:
        (fields,) = gc.get_referents(vars(owner))
        fields[name] = method
        (getattr(sys, "_clear_internal_caches", None) or sys._clear_type_cache)()
