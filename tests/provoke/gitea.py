#!/usr/bin/env python3
"""Runs `causet provoke` on an unchanged Gitea, and compares its races with the expected ones.

    gitea.py CAUSET GITEA [--queues immediate|default] [OPTION OF PROVOKE ...]

It starts a PostgreSQL and a Gitea of its own, on loopback.
Without arguments, it is the serial test of the Gitea at BASE_URL.
"""

import argparse
import base64
import contextlib
import glob
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

PASSWORD = "scratch-pass-1"
REPOSITORY = "/repos/ann/r"
NOBODY = 65534

# Model-labelled, for Gitea 1.25: the requests of each race without `/api/v1`, and a table that it harms.
RACES = {
    ("DELETE /user/starred/ann/r",) * 2: "user",
    ("DELETE /user/following/bob",) * 2: "user",
    ("POST /users/ann/tokens",) * 2: "access_token",
    ("POST /users/bob/tokens",) * 2: "access_token",
    ("POST /orgs/acme/teams",) * 2: "team",
    (f"POST {REPOSITORY}/issues/1/comments",) * 2: "issue",
    (f"POST {REPOSITORY}/issues/1/labels", f"PATCH {REPOSITORY}/issues/1"): "label",
    (f"PATCH {REPOSITORY}/issues/1", f"PATCH {REPOSITORY}/issues/2"): "milestone",
}

CONFIGURATION = """
RUN_MODE = prod
WORK_PATH = {home}
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = {port}
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = postgres
HOST = 127.0.0.1:{database_port}
NAME = forge
USER = forge
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
[log]
LEVEL = error
"""


def api(login: str, method: str, path: str, body: object = None) -> Any:
    request = urllib.request.Request(
        f"{os.environ['BASE_URL']}/api/v1{path}",
        data=None if body is None else json.dumps(body).encode(),
        headers={"Authorization": login, "Content-Type": "application/json"},
        method=method,
    )
    with urllib.request.urlopen(request) as response:
        return json.loads(response.read() or "null")


def token(user: str) -> str:
    login = "Basic " + base64.b64encode(f"{user}:{PASSWORD}".encode()).decode()
    return "token " + str(api(login, "POST", f"/users/{user}/tokens", {"name": "t", "scopes": ["all"]})["sha1"])


def serial_test() -> None:
    ann = token("ann")
    user = {"username": "bob", "email": "bob@example.com", "password": PASSWORD, "must_change_password": False}
    api(ann, "POST", "/admin/users", user)
    bob = token("bob")

    api(ann, "POST", "/user/repos", {"name": "r"})
    api(ann, "POST", "/orgs", {"username": "acme"})
    api(ann, "POST", "/user/repos", {"name": "second"})
    team = api(ann, "POST", "/orgs/acme/teams", {"name": "dev", "permission": "read", "units": ["repo.code"]})["id"]
    api(ann, "PUT", f"/teams/{team}/members/bob")
    api(ann, "DELETE", f"/teams/{team}/members/bob")

    api(ann, "PUT", "/user/following/bob")
    api(ann, "DELETE", "/user/following/bob")
    api(ann, "PUT", f"{REPOSITORY}/collaborators/bob", {"permission": "write"})
    api(ann, "PUT", "/user/starred/ann/r")
    api(bob, "PUT", "/user/starred/ann/r")
    api(ann, "DELETE", "/user/starred/ann/r")

    label = api(ann, "POST", f"{REPOSITORY}/labels", {"name": "bug", "color": "#ff0000"})["id"]
    milestone = api(ann, "POST", f"{REPOSITORY}/milestones", {"title": "one"})["id"]
    api(ann, "POST", f"{REPOSITORY}/issues", {"title": "first", "milestone": milestone})
    api(ann, "POST", f"{REPOSITORY}/issues", {"title": "second", "milestone": milestone})
    comment = api(ann, "POST", f"{REPOSITORY}/issues/1/comments", {"body": "hello"})["id"]
    api(ann, "POST", f"{REPOSITORY}/issues/1/reactions", {"content": "+1"})
    api(ann, "POST", f"{REPOSITORY}/issues/1/labels", {"labels": [label]})
    api(ann, "PATCH", f"{REPOSITORY}/issues/1", {"state": "closed"})
    api(bob, "PATCH", f"{REPOSITORY}/issues/2", {"state": "closed"})
    api(ann, "DELETE", f"{REPOSITORY}/issues/comments/{comment}")


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def is_listening(port: int) -> bool:
    with socket.socket() as connection:
        return connection.connect_ex(("127.0.0.1", port)) == 0


@contextlib.contextmanager
def forge(gitea: Path, queues: str) -> Iterator[list[str]]:
    """Starts the servers, and yields the options that name them."""
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as servers:
        home, port, database_port = Path(folder), free_port(), free_port()
        immediate = "[queue]\nTYPE = immediate\n" if queues == "immediate" else ""
        (home / "app.ini").write_text(
            CONFIGURATION.format(home=home, port=port, database_port=database_port) + immediate
        )
        shutil.copy(gitea, home / "gitea")

        # Neither server runs as root.
        path = os.pathsep.join([*glob.glob("/usr/lib/postgresql/*/bin"), "/usr/bin", os.environ["PATH"]])
        how: dict[str, Any] = {"cwd": home, "env": {"PATH": path, "HOME": folder}, "stdout": subprocess.DEVNULL}
        if os.geteuid() == 0:
            how |= {"user": NOBODY, "group": NOBODY}
            for file in home, home / "app.ini":
                os.chown(file, NOBODY, NOBODY)

        def run(*words: str) -> None:
            subprocess.run(words, check=True, **how)

        run("initdb", "-D", "postgres", "-U", "forge", "-E", "UTF8", "--auth", "trust", "--no-sync")
        run(
            "pg_ctl",
            "start",
            "-D",
            "postgres",
            "-l",
            "postgres.log",
            "-o",
            f"-p {database_port} -h 127.0.0.1 -k {home} -F",
        )
        servers.callback(run, "pg_ctl", "stop", "-D", "postgres", "-m", "immediate")
        run("createdb", "-h", "127.0.0.1", "-p", str(database_port), "-U", "forge", "forge")

        program = ["./gitea", "--config", str(home / "app.ini")]
        run(*program, "migrate")
        account = [
            "--username",
            "ann",
            "--password",
            PASSWORD,
            "--email",
            "ann@example.com",
            "--must-change-password=false",
        ]
        run(*program, "admin", "user", "create", "--admin", *account)

        server = servers.enter_context(subprocess.Popen([*program, "web"], **how))
        servers.callback(server.kill)
        while not is_listening(port):
            if server.poll() is not None:
                sys.exit("Gitea has ended")
            time.sleep(0.1)

        database = f"postgres://forge@127.0.0.1:{database_port}/forge"
        yield ["--app", f"http://127.0.0.1:{port}", "--database", database, "--scratch", "forge"]


def score(report: dict[str, Any]) -> bool:
    found: dict[tuple[str, ...], set[str]] = {}
    for pair in report["pairs"]:
        if pair["outcome"] == "wrong-data":
            requests = tuple(request.replace("/api/v1", "") for request in pair["requests"])
            found.setdefault(requests, set()).update(difference["table"] for difference in pair["race"]["differences"])

    missed = [requests for requests, table in RACES.items() if table not in found.get(requests, ())]
    unconfirmed = [requests for requests in found if requests not in RACES]
    coverage = report["pair_coverage"]
    print(f"{len(RACES) - len(missed)} of {len(RACES)} races; missed: {missed}; not confirmed: {unconfirmed}")
    print(f"the search took {coverage['search_ms'] / coverage['requests_ms']:.2f} times as long as its requests")
    return not missed and not unconfirmed


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("causet")
    parser.add_argument("gitea", type=Path)
    parser.add_argument("--queues", choices=["immediate", "default"], default="default")
    arguments, options = parser.parse_known_args()

    with forge(arguments.gitea, arguments.queues) as servers, tempfile.NamedTemporaryFile() as report:
        reports = ["--report", "text", "--report", f"json={report.name}", "--limit", "0"]
        command = [arguments.causet, "provoke", *servers, *reports, *options, "--", sys.executable, __file__]
        subprocess.run(command, check=False)
        sys.exit(0 if score(json.loads(Path(report.name).read_text())) else 1)


if __name__ == "__main__":
    if len(sys.argv) > 1:
        main()
    else:
        serial_test()
