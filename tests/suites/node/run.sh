#!/usr/bin/env bash
# run.sh CAUSET tests the Node.js recorder: it gates the suites in project/, and checks the recorded spans.
# Needs PostgreSQL and MariaDB (Debian: postgresql, mariadb-server). Installs its packages outside of the repository.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
causet=$(realpath "$(command -v "${1:?usage: run.sh CAUSET}")")
cache=$(realpath -m "${CARGO_TARGET_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/causet-target}/suites-node")
mkdir -p "$cache"

cmp -s "$here/package-lock.json" "$cache/installed.json" || {
    cp "$here"/package{,-lock}.json "$cache"
    (cd "$cache" && npm ci --silent --no-audit --no-fund --ignore-scripts && cp package-lock.json installed.json)
}

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

ln -s "$cache/node_modules" "$scratch/node_modules"
export CAUSET=$causet SCRATCH=$scratch
export PATH=$cache/node_modules/.bin:$PATH OTEL_NODE_RESOURCE_DETECTORS=none
"$here/../with_mariadb.sh" python3 "$here/../../races/servers.py" node --test-reporter spec "$here/check.js"
