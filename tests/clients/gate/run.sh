#!/usr/bin/env bash
# Tests `causet gate --run` with the agents of OpenTelemetry for Python and Node.js, as docs/reference/gating.md#gating-a-test-command starts them.
#
#   tests/clients/gate/run.sh target/debug/causet
#
# Installs them, in fixed versions, into a cache outside of the repository.
set -euo pipefail
causet=$(realpath "$1")
cd "$(dirname "$0")"
cache=${CARGO_TARGET_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/causet-target}/gate-clients
mkdir -p "$cache"

cmp -s requirements.txt "$cache/requirements.txt" || {
  python3 -m venv --clear "$cache/venv"
  "$cache/venv/bin/pip" install --quiet --disable-pip-version-check --requirement requirements.txt
  cp requirements.txt "$cache"
}
cmp -s package-lock.json "$cache/installed.json" || {
  cp package.json package-lock.json "$cache"
  (cd "$cache" && npm ci --silent --no-audit --no-fund --ignore-scripts && cp package-lock.json installed.json)
}
cp ./*.cjs ./*.mjs ./*.py "$cache" # Modules are looked up beside the scripts.
cd "$cache"
PATH=$PWD/venv/bin:$PWD/node_modules/.bin:$PATH

eslint --max-warnings 0 ./*.cjs
tsc --allowJs --checkJs --noEmit --strict --skipLibCheck --module nodenext --types node ./*.cjs

# The other detectors ask the metadata services of clouds.
export OTEL_NODE_RESOURCE_DETECTORS=env OTEL_LOGS_EXPORTER=none OTEL_METRICS_EXPORTER=none no_proxy=127.0.0.1
export NODE_OPTIONS='--require @opentelemetry/auto-instrumentations-node/register'
started='timeout 120 sh -c "until [ -s port ]; do sleep 0.1; done"'

# expect CODE ARGUMENT…: the gate has this exit code, and has kept all ten requests to the shop.
expect() {
  local code=0
  "$causet" gate --no-config --run "${@:2}" >log 2>&1 || code=$?
  if [ "$code" != "$1" ] || grep -q "the command failed" log || ! grep -q "holds .*unbroken" log ||
    ! "$causet" query causet-gate/traces --where 'kind == "server"' --by service --report csv | grep '^shop,10,'; then
    cat log
    echo "expected exit code $1 and ten requests, got $code: ${*:2}"
    exit 1
  fi
}

# The command starts the server, and leaves it running.
for tests in "opentelemetry-instrument pytest test_shop.py" "node --test shop.test.cjs"; do
  script="rm -f port; OTEL_SERVICE_NAME=shop node shop.cjs & $started; $tests"
  LAST_PATH=order OTEL_TRACES_SAMPLER=always_off expect 0 -- sh -c "$script"
  LAST_PATH=broken OTEL_EXPORTER_OTLP_PROTOCOL=grpc expect 1 -- sh -c "$script"
done

# The server was started earlier, and has the default batch delay.
receiver=$(python -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
rm -f port
OTEL_SERVICE_NAME=shop OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:$receiver node shop.cjs &
server=$!
trap 'kill -KILL "$server"' EXIT
sh -c "$started"
LAST_PATH=broken expect 1 --listen "$receiver" -- pytest test_shop.py
