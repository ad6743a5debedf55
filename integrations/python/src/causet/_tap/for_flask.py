"""The hooks in Flask. Its signals would miss the session's loading and the teardown, where transactions often end."""

from __future__ import annotations

from functools import wraps
from typing import Any

from .request import Handling, contained, current, streamed


def install(flask: Any) -> None:
    original_app = flask.Flask.wsgi_app
    original_dispatch = flask.Flask.full_dispatch_request
    incoming = flask.request

    @wraps(original_app)
    def wsgi_app(self: Any, environ: Any, start_response: Any) -> Any:
        def observe_response(status: str, *args: Any, **kwargs: Any) -> Any:
            with contained:
                request.status = int(status.split()[0])
            return start_response(status, *args, **kwargs)

        with Handling(environ.get("REQUEST_METHOD", "GET")) as request:
            return original_app(self, environ, observe_response)

    @wraps(original_dispatch)
    def full_dispatch_request(self: Any, *args: Any, **kwargs: Any) -> Any:
        request = current()
        if request is None:
            return original_dispatch(self, *args, **kwargs)

        try:
            response = original_dispatch(self, *args, **kwargs)
        except Exception as error:
            request.error_type = type(error).__name__
            raise
        finally:
            # OpenTelemetry's span is current from `before_request` until the teardown.
            request.link_to_sdk()
            with contained:
                if rule := incoming.url_rule:
                    request.set_route(rule.rule, self.view_functions.get(rule.endpoint))

        with contained:
            response.response = streamed(request, response.response)
        return response

    flask.Flask.wsgi_app = wsgi_app
    flask.Flask.full_dispatch_request = full_dispatch_request
