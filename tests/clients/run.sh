#!/usr/bin/env bash
# Sends spans to `causet collect` with the OpenTelemetry SDKs for Rust, Python and JavaScript, over each protocol, and
# compares what was sent with what was stored, field by field. Then `causet serve` exports to a receiver built on grpcio.
#
#   tests/clients/run.sh target/debug/causet [ORDERS]
#
# Installs the SDKs, in fixed versions, into a cache outside of the repository.
set -euo pipefail
causet=$(realpath "$1") number=${2:-500}
cd "$(dirname "$0")"
cache=${CARGO_TARGET_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/causet-target}/clients
work=$(mktemp -d)
collector=
trap '[ -z "$collector" ] || kill "$collector" 2>/dev/null || true; rm -rf "$work"' EXIT

mkdir -p "$cache"
cmp -s requirements.txt "$cache/requirements.txt" || {
  rm -rf "$cache/venv"
  python3 -m venv "$cache/venv"
  "$cache/venv/bin/pip" install --quiet --disable-pip-version-check --requirement requirements.txt
  cp requirements.txt "$cache/"
}
cmp -s package-lock.json "$cache/js/package-lock.json" || {
  rm -rf "$cache/js" && mkdir "$cache/js"
  cp package.json package-lock.json "$cache/js"
  (cd "$cache/js" && npm ci --silent --no-audit --no-fund) || { rm -r "$cache/js"; exit 1; }
}
cp ./*.mjs "$cache/js" # Modules are looked up beside the script.
cargo build --quiet --locked --manifest-path rust/Cargo.toml --target-dir "$cache/rust"
python=$cache/venv/bin/python rust=$cache/rust/debug/send

ports=(--listen grpc=127.0.0.1:0 --listen http=127.0.0.1:0 --listen page=127.0.0.1:0)
"$causet" collect --store "$work/data" "${ports[@]}" 2>"$work/notes" >"$work/findings" &
collector=$!
until grep -q "storing traces" "$work/notes"; do
  kill -0 "$collector" || { cat "$work/notes"; exit 1; }
  sleep 0.1
done
grpc=http://$(sed -n 's/^OTLP.gRPC on //p' "$work/notes")
http=$(sed -n 's/^OTLP.HTTP on //p' "$work/notes")

"$rust" grpc "$grpc" "$number" >"$work/1.sent"
"$rust" http "$http" "$number" >"$work/2.sent"
"$python" send.py grpc "$grpc" "$number" >"$work/3.sent"
"$python" send.py http "$http" "$number" >"$work/4.sent"
node "$cache/js/send.mjs" grpc "$grpc" "$number" >"$work/5.sent"
node "$cache/js/send.mjs" http "$http" "$number" >"$work/6.sent"
node "$cache/js/send.mjs" json "$http" "$number" >"$work/7.sent"
"$python" send.py grpc "$grpc" "$number" Deflate >"$work/8.sent"
"$python" send.py http "$http" "$number" Deflate >"$work/9.sent"
kill -TERM "$collector"
wait "$collector"
collector=
grep -q "rejected 1 of the spans" "$work/notes" || { echo "the span named 404 was not rejected"; exit 1; }
"$causet" convert "$work/data" --to otlp-json --strict | "$python" compare.py "$work"/*.sent
"$python" receive.py "$causet"
