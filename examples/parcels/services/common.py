"""Service discovery and fault switches for the Python services. Both come from a file that stack.py writes."""

import json
import os
import random
import time
from pathlib import Path
from typing import Any


def state() -> Any:
    return json.loads(Path(os.environ["STATE"]).read_text())


def address(service: str) -> str:
    """The host and port of a random instance of the service."""
    return str(random.choice(state()["addresses"][service]))


def active(fault: str) -> bool:
    """Whether the fault is switched on, or is part of this instance's release."""
    return fault in (os.environ.get("RELEASE"), state()["fault"])


def work(median_ms: float) -> None:
    """Simulates computation without using the CPU."""
    time.sleep(median_ms / 1000 * random.lognormvariate(0, 0.3))
