"""Serves the bank on a free port, sends it pairs of concurrent deposits, and prints the balance."""

import logging
import threading
from concurrent.futures import ThreadPoolExecutor

import requests
from werkzeug.serving import make_server

from bank import app

PAIRS = 6
AMOUNT = 10


def deposit(account: str) -> None:
    requests.post(f"{account}/deposit", json={"amount": AMOUNT}, timeout=30).raise_for_status()


def main() -> None:
    logging.getLogger("werkzeug").setLevel(logging.WARNING)
    server = make_server("127.0.0.1", 0, app, threaded=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()

    accounts = f"http://127.0.0.1:{server.port}/accounts"
    account = f"{accounts}/{requests.post(accounts, timeout=30).json()['id']}"
    with ThreadPoolExecutor(2) as clients:
        for _ in range(PAIRS):
            list(clients.map(deposit, [account, account]))

    balance = requests.get(account, timeout=30).json()["balance"]
    print(f"deposited {2 * PAIRS * AMOUNT}, and the balance is {balance}")
    server.shutdown()


if __name__ == "__main__":
    main()
