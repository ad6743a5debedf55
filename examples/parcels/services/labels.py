"""Prints the label of a new shipment and books its pickup with the carrier (a Celery worker on Redis)."""

import os

import httpx
from celery import Celery
from common import active, address, work

app = Celery("labels", broker=os.environ["BROKER"])
app.conf.worker_enable_remote_control = False
http = httpx.Client(timeout=2)


@app.task(autoretry_for=(Exception,), max_retries=3, default_retry_delay=1)
def print_label(parcel: int, country: str) -> None:
    work(40)
    if active("poison-messages") and country in ("FR", "PL", "ES"):
        "Żółć, œuvre, señor".encode("ascii")
    http.post(f"http://{address('carrier')}/v2/pickups", json={"parcel": parcel}).raise_for_status()
    http.post(f"http://{address('tracking')}/parcels/{parcel}/scans", params={"status": "labeled"}).raise_for_status()
