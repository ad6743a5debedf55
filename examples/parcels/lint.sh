#!/usr/bin/env bash
# Runs ruff, mypy and eslint on the application. Installs them, in fixed versions, into a cache outside of the repository.
set -euo pipefail
cd "$(dirname "$0")"
cache=${CARGO_TARGET_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/causet-target}/parcels-lint
tools=../../integrations/python/requirements-dev.txt

cmp -s "$tools" "$cache/python/requirements.txt" || {
    python3 -m venv --clear "$cache/python"
    "$cache/python/bin/pip" install --quiet --disable-pip-version-check --no-compile --constraint "$tools" ruff mypy
    cp "$tools" "$cache/python/requirements.txt"
}
cmp -s package-lock.json "$cache/installed.json" || {
    cp package.json package-lock.json "$cache"
    (cd "$cache" && npm ci --silent --no-audit --no-fund --ignore-scripts && cp package-lock.json installed.json)
}

export PYTHONPYCACHEPREFIX=$cache/bytecode RUFF_CACHE_DIR=$cache/ruff MYPY_CACHE_DIR=$cache/mypy
"$cache/python/bin/ruff" format --check
"$cache/python/bin/ruff" check
# The frameworks are installed only where the application runs.
"$cache/python/bin/mypy" --strict --ignore-missing-imports --allow-untyped-decorators ./*.py services/*.py

# Modules are looked up beside the configuration.
rm -f "$cache"/*.js
cp eslint.config.mjs services/*.js "$cache"
cd "$cache"
node_modules/.bin/eslint --max-warnings 0 ./*.js
