#!/usr/bin/env python3
"""How the time of a restore in `causet provoke` grows with the rows that no request touches.

    restore.py CAUSET postgres://USER@localhost/SCRATCH

It fills the tables of examples/shop in that database, and drops them in the end. This Python needs psycopg.
"""

import json
import socket
import subprocess
import sys
import time
from pathlib import Path

SHOP = Path(__file__).parents[2] / "examples" / "shop"
SIZES = [1_000, 1_000_000]
ROUNDS = 3


def psql(database: str, statements: str) -> None:
    subprocess.run(["psql", "-Xq", database, "-c", statements], check=True)


def milliseconds_of_a_restore(causet: str, database: str, app: str) -> float:
    options = ["--app", app, "--database", database, "--scratch", database.rsplit("/", 1)[1], "--no-config", "--json"]
    command = [causet, "provoke", *options, "--", sys.executable, str(SHOP / "test_shop.py")]
    coverage = json.loads(subprocess.run(command, capture_output=True, check=False).stdout)["pair_coverage"]
    return float(coverage["restores_ms"] / coverage["restores"])


def main(causet: str, database: str) -> None:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
    shop = subprocess.Popen([sys.executable, SHOP / "shop.py", str(port), database], stderr=subprocess.DEVNULL)

    try:
        while shop.poll() is None and socket.socket().connect_ex(("127.0.0.1", port)):
            time.sleep(0.1)

        times = []
        for rows in SIZES:
            psql(
                database,
                f"""TRUNCATE products, orders;
                INSERT INTO products SELECT n, 1 FROM generate_series(1, {rows}) AS n;
                INSERT INTO orders (product) SELECT name FROM products;
                ANALYZE""",
            )
            times.append(
                min(milliseconds_of_a_restore(causet, database, f"http://127.0.0.1:{port}") for _ in range(ROUNDS))
            )
            print(f"{rows:>9,} rows in each of two tables: {times[-1]:.1f} ms")
        print(f"ratio: {times[-1] / times[0]:.2f}")
    finally:
        shop.kill()
        psql(database, "DROP TABLE orders, products")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
