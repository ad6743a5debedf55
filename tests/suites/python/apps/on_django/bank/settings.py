import os
from urllib.parse import urlsplit

SECRET_KEY = "for tests"
INSTALLED_APPS = ["bank"]
ROOT_URLCONF = "bank.views"
STATIC_URL = "/static/"
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}}

if "ON_POSTGRES" in os.environ:
    from psycopg import IsolationLevel

    url = urlsplit(os.environ["DATABASE_URL"])
    DATABASES["default"] = {
        "ENGINE": "django.db.backends.postgresql",
        "NAME": "bank",
        "HOST": url.hostname,
        "PORT": url.port,
        "USER": url.username,
        "OPTIONS": {"isolation_level": IsolationLevel.REPEATABLE_READ},
    }
elif "ON_MARIADB" in os.environ:
    import pymysql

    pymysql.install_as_MySQLdb()
    url = urlsplit(os.environ["MYSQL_URL"])
    DATABASES["default"] = {
        "ENGINE": "django.db.backends.mysql",
        "NAME": "shop",
        "HOST": url.hostname,
        "PORT": url.port,
        "USER": url.username,
    }
