#!/usr/bin/env bash
# jaeger.sh CAUSET FOLDER: reads HotROD's traces from a real Jaeger, through both of its APIs, and compares them with one response
# that is large enough for all. FOLDER has jaeger-all-in-one and example-hotrod.
set -euo pipefail

# HotROD listens on every interface, so it gets a network that has only loopback.
if [ -z "${CAUSET_OWN_NETWORK:-}" ]; then
    CAUSET_OWN_NETWORK=1 exec unshare --map-root-user --net "$0" "$@"
fi
ip link set lo up
causet=$(realpath "$1") programs=$(realpath "$2") requests=${REQUESTS:-240}
work=$(mktemp -d) servers=()
trap 'kill "${servers[@]}"; rm -rf "$work"' EXIT
cd "$work"

get() { curl --silent --fail --noproxy '*' "$@"; }
await() { get --retry 60 --retry-delay 1 --retry-connrefused --output /dev/null "$1"; }
fail() { echo "$1" >&2; exit 1; }

flags=(--reporter.grpc.host-port 127.0.0.1:14250)
for listener in admin.http.host-port:14269 collector.grpc-server.host-port:14250 collector.http-server.host-port:14268 \
    http-server.host-port:5778 processor.jaeger-binary.server-host-port:6832 processor.jaeger-compact.server-host-port:6831 \
    processor.zipkin-compact.server-host-port:5775 query.grpc-server.host-port:16685 query.http-server.host-port:16686; do
    flags+=("--${listener%:*}" "127.0.0.1:${listener#*:}")
done
"$programs/jaeger-all-in-one" "${flags[@]}" 2>jaeger.log &
servers+=($!)
url=http://127.0.0.1:16686
await "$url/api/services"
JAEGER_ENDPOINT=http://127.0.0.1:14268/api/traces "$programs/example-hotrod" all -M -D 5ms -W 50 >hotrod.log 2>&1 &
servers+=($!)
await http://127.0.0.1:8080/
sleep 2

since=$(date +%s%N)
# Under concurrent load, HotROD fails some requests.
seq "$requests" | xargs -P 8 -I{} curl --silent --noproxy '*' --output /dev/null 'http://127.0.0.1:8080/dispatch?customer=123'
until=$(date +%s%N)
window=(--since "$since" --until "$until")
# HotROD sends its spans once a second.
sleep 4
get "$url/api/traces?service=frontend&limit=100000&start=${since%???}&end=${until%???}" >all.json

table() { "$causet" query "$@" --by service,operation --limit 0 --report csv; }
table all.json >expected.csv
grep -q "^frontend,HTTP GET /dispatch,$requests," expected.csv || fail "Jaeger has not all $requests requests"
for input in "jaeger+$url" "jaeger+$url/api/v3"; do
    table "$input" "${window[@]}" | diff expected.csv - || fail "$input differs from the response with all traces"
done
"$causet" convert "jaeger+$url" --service mysql "${window[@]}" --to parquet=saved.parquet
table saved.parquet | diff expected.csv - || fail 'the saved window differs'

trace=$(grep -o -m 1 '"traceID":"[0-9a-f]*"' all.json | sed -n '1s/.*:"\(.*\)"/\1/p')
for input in "jaeger+$url" "jaeger+$url/api/v3"; do
    diff <(table all.json --trace-id "$trace") <(table "$input" --trace-id "$trace") || fail "$input: trace $trace differs"
done

gate() { # gate CODE PARAMETERS
    local code=0
    printf '[traces]\ninputs = "jaeger+%s?service=frontend%s"\n[[expect]]\nthat = "unbroken()"\n' "$url" "$2" >causet.toml
    "$causet" gate "${window[@]}" >gate.txt 2>&1 || code=$?
    [ "$code" = "$1" ] || fail "the gate with '$2' exits with $code: $(cat gate.txt)"
}
gate 0 ''
gate 3 '&max-traces=50'
echo "$requests traces are the same through both APIs"
