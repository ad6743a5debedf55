"""Stores and lists the scans of parcels (Django under gunicorn, psycopg, memcached)."""

import threading
from contextlib import suppress

from common import active, address, work
from django.core.wsgi import get_wsgi_application
from django.db import connection
from django.http import HttpRequest, JsonResponse
from django.urls import path
from pymemcache.client.base import PooledClient
from pymemcache.serde import pickle_serde

cache = PooledClient(address("memcached"), serde=pickle_serde, connect_timeout=0.25, timeout=0.25)
audit_log = threading.Lock()


def audit() -> None:
    with audit_log:
        work(170 if active("blocking-log") else 1)


def scans(_request: HttpRequest, parcel: int) -> JsonResponse:
    audit()
    found = None
    with suppress(OSError):
        found = cache.get(f"scans:{parcel}")
    if found is None:
        column = "parcel::numeric" if active("unindexed-query") else "parcel"
        with connection.cursor() as cursor:
            cursor.execute(f"SELECT status FROM scans WHERE {column} = %s ORDER BY at", [parcel])
            found = [status for (status,) in cursor.fetchall()]
        with suppress(OSError):
            cache.set(f"scans:{parcel}", found, expire=5, noreply=False)
    return JsonResponse({"scans": found})


def add_scan(request: HttpRequest, parcel: int) -> JsonResponse:
    audit()
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO scans (parcel, status) VALUES (%s, %s)", [parcel, request.GET["status"]])
    with suppress(OSError):
        cache.delete(f"scans:{parcel}", noreply=False)
    return JsonResponse({}, status=201)


urlpatterns = [path("parcels/<int:parcel>", scans), path("parcels/<int:parcel>/scans", add_scan)]
application = get_wsgi_application()
