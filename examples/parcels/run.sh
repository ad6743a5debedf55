#!/usr/bin/env bash
# A parcel service with OpenTelemetry instrumentation and injected faults; see README.md and `run.sh --help`.
# Installs its dependencies, in fixed versions, into a cache outside of the repository.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cache=${PARCELS_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/causet-parcels}
mkdir -p "$cache"
cache=$(cd "$cache" && pwd)

cmp -s "$here/requirements.txt" "$cache/python/requirements.txt" || {
    echo "installing Python packages into $cache" >&2
    python3 -m venv --clear "$cache/python"
    "$cache/python/bin/pip" install --quiet --disable-pip-version-check --no-compile --no-deps --requirement "$here/requirements.txt"
    cp "$here/requirements.txt" "$cache/python"
}
cmp -s "$here/package-lock.json" "$cache/node/installed.json" || {
    echo "installing Node.js packages into $cache" >&2
    mkdir -p "$cache/node"
    cp "$here"/package{,-lock}.json "$cache/node"
    (cd "$cache/node" && npm ci --silent --no-audit --no-fund --ignore-scripts --omit dev && cp package-lock.json installed.json)
}

unset PYTHONDONTWRITEBYTECODE
export PATH=$cache/python/bin:$PATH NODE_PATH=$cache/node/node_modules PYTHONPYCACHEPREFIX=$cache/bytecode
exec python "$here/main.py" "$@"
