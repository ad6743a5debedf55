"""The hook in tox 4, which gives its commands only the variables that the project lists."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from . import startup, system
from .failures import Contained
from .patching import surround


@contextmanager
def passing_variables(request: Any, /, *_args: Any, **_kwargs: Any) -> Iterator[None]:
    yield
    with Contained("pass its variables through tox"):
        # The others build and install packages.
        if not request.run_id.startswith("commands"):
            return

        # Unlike `pass_env`, this keeps the project's `set_env`, and lets no other path into its environment.
        paths = [os.path.dirname(startup.FOLDER), request.env.get("PYTHONPATH")]
        request.env = {
            **request.env,
            "PYTHONPATH": os.pathsep.join(filter(None, paths)),
            "CAUSET_RECORDER_DIR": system.OUTPUT_FOLDER,
            "CAUSET_RECORDER_ROOT": system.PROJECT_FOLDER,
        }


def install(module: Any) -> None:
    surround(module.ExecuteRequest, "__init__", passing_variables)
