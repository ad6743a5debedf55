"""A small shop that sells its last lamp twice. Usage: shop.py PORT DATABASE_URL; with FIXED=1, it does not."""

import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg

SCHEMA = """
CREATE TABLE IF NOT EXISTS products (name text PRIMARY KEY, stock int NOT NULL);
CREATE TABLE IF NOT EXISTS orders (
    id serial PRIMARY KEY, product text REFERENCES products, at timestamptz DEFAULT now()
);
"""
LOCK = " FOR UPDATE" if os.environ.get("FIXED") else ""


def deliver(database: psycopg.Connection, product: str) -> int:
    database.execute(
        "INSERT INTO products VALUES (%s, 1) ON CONFLICT (name) DO UPDATE SET stock = products.stock + 1", [product]
    )
    return 200


def buy(database: psycopg.Connection, product: str) -> int:
    found = database.execute("SELECT stock FROM products WHERE name = %s" + LOCK, [product]).fetchone()
    if found is None or found[0] < 1:
        return 409

    database.execute("UPDATE products SET stock = stock - 1 WHERE name = %s", [product])
    database.execute("INSERT INTO orders (product) VALUES (%s)", [product])
    return 201


class Shop(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        action, _, product = self.path.strip("/").partition("/")
        handler = {"deliver": deliver, "buy": buy}.get(action)

        # Each request is one transaction, which does not prevent the race.
        with psycopg.connect(sys.argv[2]) as database:
            status = handler(database, product) if handler else 404
        self.send_response(status)
        self.end_headers()


if __name__ == "__main__":
    with psycopg.connect(sys.argv[2]) as connection:
        connection.execute(SCHEMA)
    ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Shop).serve_forever()
