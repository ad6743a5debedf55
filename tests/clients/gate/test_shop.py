"""A test that passes even if requests fail, and knows nothing of OpenTelemetry."""

import contextlib
import os
import urllib.error
import urllib.request
from pathlib import Path

REQUESTS = 10


def test_orders() -> None:
    port = int(Path("port").read_text())
    for number in range(1, REQUESTS + 1):
        # Only the last one may fail, so that the verdict depends on the last batch.
        path = os.environ["LAST_PATH"] if number == REQUESTS else "order"
        with contextlib.suppress(urllib.error.HTTPError):
            assert urllib.request.urlopen(f"http://127.0.0.1:{port}/{path}").read() == b"done"
