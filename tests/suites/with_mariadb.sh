#!/usr/bin/env bash
# with_mariadb.sh COMMAND… runs a command with a temporary server in MYSQL_URL.
set -euo pipefail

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

MYSQL_URL=mysql://root@127.0.0.1:$port/shop "$@"
