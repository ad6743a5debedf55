"""The hooks in Starlette and FastAPI.

Routes are noted when they get the request. Afterwards the scope lacks the templates of mounts, and a middleware may
have passed on a copy of it.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any

from .request import Handling, Request, contained, current


def install_application(applications: Any) -> None:
    original = applications.Starlette.__call__

    @wraps(original)
    async def call(self: Any, scope: Any, receive: Any, send: Any) -> Any:
        is_routed_here = "router" in scope and current() is not None
        if scope.get("type") != "http" or is_routed_here:
            return await original(self, scope, receive, send)

        async def observe_response(message: Any) -> Any:
            with contained:
                if message["type"] == "http.response.start":
                    request.status = int(message["status"])
                    request.link_to_sdk()
            return await send(message)

        with Handling(scope.get("method", "GET")) as request:
            return await original(self, scope, receive, observe_response)

    applications.Starlette.__call__ = call


def on_route(request: Request, route: Any, scope: Any) -> None:
    # Newer versions of FastAPI keep the prefixes of included routers apart from the route.
    included = scope.get("fastapi", {}).get("effective_route_context")
    is_included = getattr(included, "original_route", None) is route
    request.set_route((is_included and included.path) or route.path, route.endpoint)


def on_mount(request: Request, mount: Any, _scope: Any) -> None:
    request.mount_path += mount.path
    # This remains the route if the mounted application has none, as with static files.
    request.set_route("/{path}", None)
    request.is_entering_mount = True


def observe(route_class: Any, hook: Callable[[Request, Any, Any], None]) -> None:
    original = route_class.handle

    @wraps(original)
    async def handle(self: Any, scope: Any, receive: Any, send: Any) -> Any:
        if request := current():
            request.link_to_sdk()
            with contained:
                hook(request, self, scope)
        return await original(self, scope, receive, send)

    route_class.handle = handle


def install_routing(routing: Any) -> None:
    observe(routing.Route, on_route)
    observe(routing.Mount, on_mount)


def install_fastapi(routing: Any) -> None:
    if "handle" in vars(routing.APIRoute):
        observe(routing.APIRoute, on_route)
