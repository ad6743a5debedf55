"""The hooks in Django's handling of requests. WSGI, ASGI and the test clients all go through `BaseHandler`.

Its signals carry neither the route nor the status, and a middleware would change the project's settings.
"""

from __future__ import annotations

import sys
from contextlib import nullcontext
from functools import wraps
from importlib import import_module
from typing import Any

from . import locations
from .patching import Scope, surround
from .request import Handling, Request, contained, current, streamed


def describe(request: Request, incoming: Any, response: Any) -> None:
    with contained:
        if response is not None:
            request.status = int(response.status_code)
        if match := getattr(incoming, "resolver_match", None):
            template = (match.route or "").removeprefix("^").removesuffix("$").removesuffix(r"\Z")
            request.set_route(f"/{template}", match.func)

        # Not through `streaming_content`, whose getter hides the type of the body.
        if hasattr(response, "_iterator"):
            response._iterator = streamed(request, response._iterator)


def on_exception(**_signal: Any) -> None:
    kind = sys.exc_info()[0]
    if kind and (request := current()):
        request.error_type = kind.__name__


def link_to_sdk(*_args: Any, **_kwargs: Any) -> Scope:
    if request := current():
        request.link_to_sdk()
    return nullcontext()


def install_handler(base: Any) -> None:
    original = base.BaseHandler.get_response
    original_async = base.BaseHandler.get_response_async

    @wraps(original)
    def get_response(self: Any, request: Any) -> Any:
        response = None
        with Handling(request.method or "GET") as recorded:
            try:
                response = original(self, request)
                return response
            finally:
                describe(recorded, request, response)

    @wraps(original_async)
    async def get_response_async(self: Any, request: Any) -> Any:
        response = None
        with Handling(request.method or "GET") as recorded:
            try:
                response = await original_async(self, request)
                return response
            finally:
                describe(recorded, request, response)

    base.BaseHandler.get_response = get_response
    base.BaseHandler.get_response_async = get_response_async
    import_module("django.core.signals").got_request_exception.connect(on_exception)

    # OpenTelemetry's span is current only inside its middleware. There, a request either reaches the router, or
    # another middleware makes a response.
    surround(base.BaseHandler, "resolve_request", link_to_sdk)
    surround(import_module("django.http.response").HttpResponseBase, "__init__", link_to_sdk)


def install_asgiref(sync: Any) -> None:
    original = sync.SyncToAsync.__call__

    @wraps(original)
    async def call(*args: Any, **kwargs: Any) -> Any:
        if current() is None:
            return await original(*args, **kwargs)

        outer = locations.awaiting.get()
        with contained:
            locations.awaiting.set(locations.of_caller())
        try:
            return await original(*args, **kwargs)
        finally:
            locations.awaiting.set(outer)

    sync.SyncToAsync.__call__ = call
