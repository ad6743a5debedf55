"""Runs a function as the handler of a request."""

import httpx
from fastapi import FastAPI
from flask import Flask


def serve(handler):
    app = Flask(__name__)
    app.testing = True
    app.get("/")(lambda: [bool(handler())])
    assert app.test_client().get("/").status_code == 200


async def serve_async(handler):
    app = FastAPI()
    app.get("/")(handler)
    async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://test") as client:
        assert (await client.get("/")).status_code == 200
