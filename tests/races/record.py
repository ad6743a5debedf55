"""Records each scenario into a file, and writes into truth.json what the stores contained afterwards."""

import argparse
import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

import psycopg
from redis import Redis

from receiver import Receiver
from scenarios import SCENARIOS, Round, Scenario
from servers import HOST, TIMEOUT_SECONDS, free_port, postgres_server, redis_server, serving

HERE = Path(__file__).parent
# By how many seconds the second request of each round starts later. Handlers take 50 ms, so the last round is serial.
DELAYS = [0, 0, 0.005, 0.01, 0.02, 0.03, 0.15]


def post(port: int, path: str, delay: float) -> bool:
    """Returns whether the application has accepted the request."""
    time.sleep(delay)
    with closing(HTTPConnection(HOST, port, timeout=TIMEOUT_SECONDS)) as connection:
        connection.request("POST", path)
        response = connection.getresponse()
        response.read()
    if response.status not in (200, 409):
        raise RuntimeError(f"POST {path}: status {response.status}")
    return response.status == 200


@dataclass
class Recorder:
    folder: Path
    with_setup: bool
    database_url: str
    redis_url: str
    receiver: Receiver

    def record_application(self, source: Path, scenarios: list[Scenario]) -> list[dict[str, Any]]:
        library = source.stem.removeprefix("on_")
        port = free_port()
        environment = self.receiver.environment(library) | {
            "PORT": str(port),
            "DATABASE_URL": self.database_url,
            "REDIS_URL": self.redis_url,
            "WITH_SETUP": str(int(self.with_setup)),
        }
        interpreter = "node" if source.suffix == ".js" else sys.executable
        with serving([interpreter, str(source)], port, env=environment):
            return [self.record_scenario(library, scenario, port) for scenario in scenarios]

    def record_scenario(self, library: str, scenario: Scenario, port: int) -> dict[str, Any]:
        file = f"{library}-{scenario.routes}.otlp.zst"
        struck = self.count_damaged_rounds(scenario, port)
        self.receiver.save(self.folder / file, requests=2 * len(DELAYS))

        print(f"{file}: damage in {struck} of {len(DELAYS)} rounds", flush=True)
        if bool(struck) != scenario.is_racy:
            raise RuntimeError(f"{file}: " + ("correct code did damage" if struck else "the race never struck"))
        race = {"table": scenario.invariant.table, "struck": struck, "what": scenario.invariant.damage}
        return {"file": file, "races": [race] if struck else [], "harmless": []}

    def count_damaged_rounds(self, scenario: Scenario, port: int) -> int:
        routes = scenario.routes.split("+")
        damaged = 0
        with (
            psycopg.connect(self.database_url, autocommit=True) as postgres,
            Redis.from_url(self.redis_url) as redis,
            ThreadPoolExecutor(2) as clients,
        ):
            postgres.execute((HERE / "schema.sql").read_bytes())
            redis.flushall()

            for number, delay in enumerate(DELAYS, 1):
                first = clients.submit(post, port, f"/{routes[0]}/{number}/1", 0)
                second = clients.submit(post, port, f"/{routes[-1]}/{number}/2", delay)
                accepted = first.result() + second.result()
                if not accepted:
                    raise RuntimeError(f"{scenario.routes}: both requests were refused")
                damaged += not scenario.invariant.holds(Round(number, accepted, postgres, redis))
        return damaged


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--setup", action="store_true", help="add the line of setup, and all arguments of ioredis")
    arguments = parser.parse_args()
    arguments.folder.mkdir(parents=True, exist_ok=True)

    truth = []
    with postgres_server() as database_url, redis_server() as redis_url:
        recorder = Recorder(arguments.folder, arguments.setup, database_url, redis_url, Receiver())
        for source, scenarios in SCENARIOS.items():
            truth += recorder.record_application(HERE / "apps" / source, scenarios)
    (arguments.folder / "truth.json").write_text(json.dumps(truth, indent=1) + "\n")


if __name__ == "__main__":
    main()
