"""Quotes and books shipments (FastAPI, SQLAlchemy, httpx, a gRPC client and a Celery producer)."""

import json
import os
from functools import cache
from typing import Any

import grpc
import httpx
from common import active, address, work
from fastapi import FastAPI, HTTPException
from labels import print_label
from sqlalchemy import create_engine, text

app = FastAPI()
engine = create_engine(os.environ["DATABASE"].replace(":", "+psycopg:", 1), pool_size=5, max_overflow=3, pool_timeout=2)
http = httpx.Client(timeout=3)
leaked: list[object] = []


@cache
def planner(target: str) -> Any:
    return grpc.insecure_channel(target).unary_unary("/parcels.Routing/Plan", str.encode, json.loads)


def price(country: str, postcode: int) -> int:
    response = http.get(f"http://{address('addresses')}/lookup", params={"postcode": postcode})
    if response.status_code == 422:
        raise HTTPException(422, "invalid address")
    request = json.dumps({"country": country, "zone": response.raise_for_status().json()["zone"]})
    route = planner(address("routing"))(request, timeout=0.02 if active("short-deadline") else 2)
    return 390 + 100 * int(route["hops"])


@app.get("/quotes")
def quote(country: str, postcode: int) -> dict[str, int]:
    return {"cents": price(country, postcode)}


@app.post("/shipments", status_code=201)
def book(customer: int, country: str, postcode: int) -> dict[str, int]:
    row = {"customer": customer, "country": country, "cents": price(country, postcode)}
    insert = text("INSERT INTO shipments (customer, country, cents) VALUES (:customer, :country, :cents) RETURNING id")
    if active("connection-leak"):
        leaked.append(engine.connect())
    with engine.begin() as connection:
        parcel = connection.execute(insert, row).scalar_one()
    print_label.delay(parcel, country)
    return {"id": parcel}


@app.get("/shipments/{parcel}")
def show(parcel: int) -> dict[str, Any]:
    with engine.connect() as connection:
        row = connection.execute(text("SELECT country, cents FROM shipments WHERE id = :id"), {"id": parcel}).first()
    if row is None:
        raise HTTPException(404, "no such shipment")
    work(2)
    return {"country": row.country, "cents": row.cents}
