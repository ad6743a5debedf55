"""Sends exports to a real collector in real time, which a real Prometheus may watch with the rules of the manual."""

import json
import re
import socket
import subprocess
import tempfile
import threading
import time
import urllib.request
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any

MANUAL = Path(__file__).resolve().parents[2] / "docs/reference/collector.md"
ALERT = "CausetIncident"
# Prometheus scrapes and evaluates every second, and each takes a moment.
ALERT_WITHIN = 10
LOCAL = urllib.request.build_opener(urllib.request.ProxyHandler({}))


@dataclass
class Export:
    second: float
    body: str


@dataclass
class Announcement:
    second: float
    record: dict[str, Any]


@dataclass
class Alerts:
    second: float
    services: set[str]


def free_address() -> str:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{probe.getsockname()[1]}"


def start(stack: ExitStack, command: list[str], ready: str) -> "subprocess.Popen[str]":
    """Starts a server that ends with the stack, and waits until it answers at a URL."""
    process = stack.enter_context(
        subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    )
    stack.callback(process.terminate)
    while process.poll() is None:
        try:
            LOCAL.open(ready).close()
        except OSError:
            time.sleep(0.1)
        else:
            return process
    raise RuntimeError(f"{command[0]} did not start")


def start_prometheus(stack: ExitStack, program: str, target: str) -> str:
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
    (folder / "rules.yml").write_text(re.findall(r"```yaml\n(groups:.*?)```", MANUAL.read_text(), re.DOTALL)[0])
    configuration = {
        "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
        "rule_files": ["rules.yml"],
        "scrape_configs": [{"job_name": "causet", "static_configs": [{"targets": [target]}]}],
    }
    (folder / "prometheus.yml").write_text(json.dumps(configuration))

    address = free_address()
    options = [f"--config.file={folder}/prometheus.yml", f"--storage.tsdb.path={folder}/data"]
    start(stack, [program, *options, f"--web.listen-address={address}"], f"http://{address}/-/ready")
    return address


def firing(prometheus: str) -> set[str]:
    with LOCAL.open(f"http://{prometheus}/api/v1/alerts") as response:
        alerts = json.load(response)["data"]["alerts"]
    own = [alert for alert in alerts if alert["labels"]["alertname"] == ALERT and alert["state"] == "firing"]
    return {alert["labels"]["service"] for alert in own}


def check_alerts(announcements: list[Announcement], alerts: list[Alerts]) -> None:
    """Apart from the moments after an announcement, exactly the services of the open incidents have an alert."""
    events = [each for each in announcements if each.record["type"] == "incident"]
    for seen in alerts:
        latest = {each.record["id"]: each for each in events if each.second <= seen.second + 1}
        if all(each.second < seen.second - ALERT_WITHIN for each in latest.values()):
            expected = {each.record["service"] for each in latest.values() if each.record["status"] == "open"}
            if seen.services != expected:
                raise AssertionError(f"after {seen.second:.0f} s, alerts for {seen.services} instead of {expected}")

    fired = sorted({service for seen in alerts for service in seen.services})
    if bool(fired) != bool(events):
        raise AssertionError(f"{len(events)} announcements, but alerts for {fired}")
    print(f"alerts fired for {fired}; at the end for {sorted(alerts[-1].services)}", flush=True)


def through_collector(causet: str, exports: list[Export], prometheus: str | None) -> list[Announcement]:
    announcements: list[Announcement] = []
    alerts: list[Alerts] = []
    with ExitStack() as stack:
        otlp, page = free_address(), free_address()
        listen = [f"--listen={place}" for place in (f"http={otlp}", "grpc=127.0.0.1:0", f"page={page}")]
        collector = start(stack, [causet, "collect", "--no-config", "--json", *listen], f"http://{page}/healthz")
        watcher = prometheus and start_prometheus(stack, prometheus, page)
        began = time.monotonic()

        def read() -> None:
            for line in collector.stdout or []:
                announcements.append(Announcement(time.monotonic() - began, json.loads(line)))

        threading.Thread(target=read, daemon=True).start()
        for export in exports:
            time.sleep(max(0, began + export.second - time.monotonic()))
            headers = {"Content-Type": "application/json"}
            LOCAL.open(urllib.request.Request(f"http://{otlp}/v1/traces", export.body.encode(), headers)).close()
            if watcher:
                alerts.append(Alerts(time.monotonic() - began, firing(watcher)))
        announced = list(announcements)

    if prometheus:
        check_alerts(announced, alerts)
    return announced
