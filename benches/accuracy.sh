#!/usr/bin/env bash
# benches/accuracy.sh CAUSET [INCIDENTS]: measures the repeatable figures of docs/reference/accuracy.md with an optimized binary.
# INCIDENTS is a directory of labeled incidents for `causet eval rca`; benches/README.md says how to get those of Nezha.
set -euo pipefail
causet=$(realpath "${1:?usage: benches/accuracy.sh CAUSET [INCIDENTS]}")
incidents=${2:+$(realpath "$2")}
cd "$(dirname "$0")/.."

section() { printf '\n== %s\n' "$1"; }

"$causet" --version

# The oracle calls each method of the library, so this part builds the checkout.
section 'the checker against an enumeration of all orders'
cargo test --locked --quiet -p causet-checkers --test main -- agree::

section 'verdicts on traces'
python3 -B tests/oracles/span_oracle.py "$causet" 8816257 1200 --allow-undecided
python3 -B tests/oracles/gate_oracle.py "$causet" 3390871 40
python3 -B tests/oracles/row_oracle.py "$causet" 5527019 2000

for application in bookshop clinic; do
    section "root causes: $application"
    python3 -B benches/incidents/score_recordings.py "$causet" "testdata/recordings/$application"
done

section 'root causes: simulated systems'
python3 -B tests/oracles/incident_oracle.py "$causet" 4471903 120

if [ -n "$incidents" ]; then
    section 'root causes: published incidents'
    "$causet" eval rca "$incidents"
fi

section 'faulty servers'
python3 -B benches/incidents/score_clusters.py "$causet" --seed 2701

section 'race conditions in traces'
# The scorer exits with 1 for the false positives in `stacks`, which are a figure here.
python3 -B tests/races/score.py "$causet" testdata/recordings/races/{flaskbb,orms,oscar,shop,stacks} || [ $? = 1 ]
