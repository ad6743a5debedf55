"""`with_redis.py COMMAND…` runs a command with REDIS_URL, REDIS_CLUSTER_URL (one node) and REDIS_SENTINEL_PORT."""

import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from urllib.parse import urlparse

from servers import HOST, TIMEOUT_SECONDS, free_port, redis_server, serving


def assign_slots(url: str) -> None:
    cluster = ["redis-cli", "-u", url, "cluster"]
    subprocess.check_output([*cluster, "addslotsrange", "0", "16383"])
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while b"cluster_state:ok" not in subprocess.check_output([*cluster, "info"]):
        if time.monotonic() > deadline:
            raise RuntimeError("the Redis cluster did not start")
        time.sleep(0.1)


if __name__ == "__main__":
    options = ["--cluster-enabled", "yes", "--cluster-port", str(free_port()), "--cluster-announce-ip", HOST]
    with tempfile.TemporaryDirectory() as data, redis_server() as url, redis_server("--dir", data, *options) as node:
        assign_slots(node)

        port = free_port()
        settings = Path(data, "sentinel.conf")
        settings.write_text(f"bind {HOST}\nport {port}\nsentinel monitor sessions {HOST} {urlparse(url).port} 1\n")
        servers = {"REDIS_URL": url, "REDIS_CLUSTER_URL": node, "REDIS_SENTINEL_PORT": str(port)}
        with serving(["redis-server", str(settings), "--sentinel"], port):
            sys.exit(subprocess.call(sys.argv[1:], env=os.environ | servers))
