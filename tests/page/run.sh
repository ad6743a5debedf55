#!/usr/bin/env bash
# The script of the html report and of the live page.
#
#   tests/page/run.sh lint                    tsc --strict and eslint
#   tests/page/run.sh test CAUSET [PATTERN]   every interaction, in Chromium
#   tests/page/run.sh speed CAUSET            size and time to open for 100,000 operations and a million spans
#   tests/page/run.sh screenshots CAUSET      the pictures in docs/images; needs pngquant
#
# Installs its tools, in fixed versions, into a cache outside of the repository.
set -euo pipefail
[ $# -lt 2 ] || CAUSET=$(realpath "$2")
cd "$(dirname "$0")"
REPOSITORY=$(realpath ../..)
export CAUSET REPOSITORY
cache=${CARGO_TARGET_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/causet-target}/page

cmp -s package-lock.json "$cache/package-lock.json" || {
  rm -rf "$cache" && mkdir -p "$cache"
  cp package.json package-lock.json "$cache"
  (cd "$cache" && npm ci --silent --no-audit --no-fund) || { rm -r "$cache"; exit 1; }
}
# Modules are looked up beside the scripts.
rm -rf "$cache/assets" "$cache"/*.mjs && mkdir "$cache/assets"
cp ./*.mjs tsconfig.json eslint.config.js "$cache"
cp ../../crates/render/src/assets/*.js "$cache/assets"
cd "$cache"

case ${1:-} in
  lint) node_modules/.bin/tsc && node_modules/.bin/eslint --max-warnings 0 . ;;
  test) node --test --test-concurrency=1 --test-reporter=spec --test-name-pattern="${3:-.}" ./*.test.mjs ;;
  speed | screenshots) node "$1.mjs" ;;
  *) echo "usage: $0 lint | test CAUSET [PATTERN] | speed CAUSET | screenshots CAUSET" >&2; exit 2 ;;
esac
