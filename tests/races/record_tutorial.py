"""`record_tutorial.py FOLDER` records examples/races with and without its fix, and checks the balances."""

import json
import subprocess
import sys
from pathlib import Path

import psycopg

from receiver import Receiver
from servers import postgres_server

SCRIPT = Path(__file__).parents[2] / "examples/races/deposit.py"
DEPOSITS = 12
AMOUNT = 10


def record(file: Path, is_fixed: bool) -> dict[str, object]:
    receiver = Receiver()
    with postgres_server() as url, psycopg.connect(url) as postgres:
        environment = receiver.environment("bank") | {"DATABASE_URL": url, "FIXED": str(int(is_fixed))}
        subprocess.run([sys.executable, SCRIPT], env=environment, check=True)
        [(balance,)] = postgres.execute("SELECT balance FROM accounts")
    # The script also opens the account, and reads it.
    receiver.save(file, requests=DEPOSITS + 2)

    lost = DEPOSITS - balance // AMOUNT
    if bool(lost) == is_fixed:
        raise RuntimeError(f"{file.name}: {lost} deposits are lost")
    race = {"table": "accounts", "struck": lost, "what": "a deposit is lost"}
    return {"file": file.name, "races": [race] if lost else [], "harmless": []}


if __name__ == "__main__":
    folder = Path(sys.argv[1])
    folder.mkdir(parents=True, exist_ok=True)
    truth = [record(folder / "racy.otlp.zst", is_fixed=False), record(folder / "fixed.otlp.zst", is_fixed=True)]
    (folder / "truth.json").write_text(json.dumps(truth, indent=1) + "\n")
