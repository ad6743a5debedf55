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
mariadb=
clean_up() {
    if [[ $mariadb ]] && kill "$mariadb"; then wait "$mariadb" || true; fi
    rm -rf "$scratch"
}
trap clean_up EXIT

start_mariadb() {
    local options=(--no-defaults --datadir="$scratch/data" --user="$(id -un)" --innodb-log-file-size=8M)
    mariadb-install-db "${options[@]}" --auth-root-authentication-method=normal || return
    PATH=$PATH:/usr/sbin mariadbd "${options[@]}" --bind-address=127.0.0.1 --port="$port" --socket="$scratch/socket" &
    mariadb=$!

    for _ in {1..300}; do
        mariadb --no-defaults --socket="$scratch/socket" --user=root --execute='CREATE DATABASE shop' 2>/dev/null && return
        sleep 0.2
    done
    return 1
}

port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
start_mariadb >"$scratch/log" 2>&1 || {
    cat "$scratch/log" >&2
    exit 1
}

ln -s "$cache/node_modules" "$scratch/node_modules"
export CAUSET=$causet SCRATCH=$scratch MYSQL_URL=mysql://root@127.0.0.1:$port/shop
export PATH=$cache/node_modules/.bin:$PATH OTEL_NODE_RESOURCE_DETECTORS=none
python3 "$here/../../races/servers.py" node --test-reporter spec "$here/check.js"
