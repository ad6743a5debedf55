#!/usr/bin/env bash
# examples/shop/run.sh [CAUSET]: starts a temporary PostgreSQL and a small shop, provokes the shop's race, and confirms its fix.
# It needs the server of PostgreSQL and Python 3, and installs psycopg into a temporary folder unless Python has it.
set -euo pipefail
causet=${1:-causet}
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
shop=

# Debian keeps the server's programs out of PATH, and the server does not run as root.
for folder in /usr/lib/postgresql/*/bin; do PATH=$folder:$PATH; done
as_owner=(env)
if [ "$(id -u)" = 0 ]; then
    as_owner=(runuser -u nobody --)
    chown nobody "$work"
fi
server() { (cd "$work" && "${as_owner[@]}" "$(command -v "$1")" "${@:2}" >/dev/null); }

stop_shop() { [ -z "$shop" ] || { kill "$shop" && wait "$shop"; } 2>/dev/null || true; }
clean_up() {
    stop_shop
    [ ! -f "$work/data/postmaster.pid" ] || server pg_ctl stop -D data -m immediate
    rm -rf "$work"
}
trap clean_up EXIT

python=python3
if ! python3 -c 'import psycopg' 2>/dev/null; then
    python3 -m venv "$work/venv"
    python=$work/venv/bin/python
    "$python" -m pip install --quiet --disable-pip-version-check 'psycopg[binary]>=3.2,<4'
fi
free_port() { python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])'; }

database_port=$(free_port)
server initdb -D data -U shop --auth trust --no-sync
server pg_ctl start -D data -l log -o "-p $database_port -h 127.0.0.1 -k $work -F"
server createdb -h 127.0.0.1 -p "$database_port" -U shop shop
database=postgres://shop@127.0.0.1:$database_port/shop

start_shop() {
    port=$(free_port)
    "$python" "$here/shop.py" "$port" "$database" 2>"$work/shop.log" &
    shop=$!
    until (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do
        kill -0 "$shop" || { cat "$work/shop.log" >&2 && exit 2; }
        sleep 0.1
    done
}

provoke() { # provoke OPTION…
    "$causet" provoke --app "http://127.0.0.1:$port" --database "$database" --scratch shop --no-config "$@" \
        -- python3 "$here/test_shop.py"
}

echo '== the shop as it is'
start_shop
provoke || [ $? = 1 ]

printf '\n== with SELECT … FOR UPDATE\n'
stop_shop
FIXED=1 start_shop
provoke --pair 'POST /buy/lamp'
