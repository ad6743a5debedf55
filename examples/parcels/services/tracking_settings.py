"""The Django settings of tracking."""

import os
from urllib.parse import urlsplit

_url = urlsplit(os.environ["DATABASE"])
_server = {"HOST": _url.hostname, "PORT": _url.port, "USER": _url.username, "NAME": _url.path[1:]}

ALLOWED_HOSTS = ["127.0.0.1"]
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "CONN_MAX_AGE": None, **_server}}
MIDDLEWARE: list[str] = []
ROOT_URLCONF = "tracking"
