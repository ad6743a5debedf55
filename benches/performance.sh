#!/usr/bin/env bash
# benches/performance.sh CAUSET [OPTION OF peers.py…]: measures the figures of docs/reference/performance.md with an optimized binary.
# Without --porcupine, --test-data and --duckdb, it measures Causet alone. benches/README.md describes these peers.
set -euo pipefail
causet=$(realpath "${1:?usage: benches/performance.sh CAUSET [OPTION OF peers.py…]}")
shift
scripts=$(dirname "$0")/processes

"$causet" --version
for rows in 'kv, published' 'etcd, published' 'kv, 1M' '100,000 transactions' 'two threads' '1M spans'; do
    python3 -B "$scripts/peers.py" "$causet" --only "$rows" "$@"
done

printf '\n== spellings\n'
python3 -B "$scripts/spellings.py" "$causet" || true

for part in shapes hard; do
    printf '\n== coarse clocks and repeated values: %s\n' "$part"
    python3 -B "$scripts/tails.py" "$causet" --seed 7303 --only "$part"
done
