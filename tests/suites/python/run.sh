#!/usr/bin/env bash
# run.sh CAUSET [FLAG OF PYTEST…]: runs the suites in apps/ under `CAUSET gate --run`, and checks the recorded spans.
# Installs its dependencies, in fixed versions, into a cache outside of the repository. Needs PostgreSQL and MariaDB.
set -euo pipefail
CAUSET_BIN=$(realpath "${1:?usage: run.sh CAUSET [FLAG OF PYTEST…]}")
shift
here=$(cd "$(dirname "$0")" && pwd)
venv=$(realpath -m "${CARGO_TARGET_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/causet-target}/suites/python")

install() {
    "$venv/bin/pip" install --quiet --disable-pip-version-check --no-compile --no-deps "$@"
}

cmp -s "$here/requirements.txt" "$venv/requirements.txt" || {
    python3 -m venv --clear "$venv"
    install --requirement "$here/requirements.txt"
    install --target "$venv/sqlalchemy-1.4" sqlalchemy==1.4.54
    cp "$here/requirements.txt" "$venv"
}

unset PYTHONDONTWRITEBYTECODE
export CAUSET_BIN PATH=$venv/bin:$PATH
"$here/../with_mariadb.sh" python "$here/../../races/servers.py" \
    python -B -m pytest --quiet -p no:cacheprovider "$here"/test_*.py "$@"
