#!/usr/bin/env bash
# The CPU time that three servers spend on a SET, and on an INCR, when 24 clients write one key through all of them.
# Needs Linux, redis-cli and redis-benchmark.
#
#   benches/serve/increments.sh CAUSET raft|cache [REQUESTS_PER_SERVER]
set -euo pipefail

causet=$1
system=$2
requests=${3:-20000}

data=$(mktemp -d)
servers=()
trap 'kill "${servers[@]}"; wait; rm -r "$data"' EXIT

cluster=n1=127.0.0.1:17481,n2=127.0.0.1:17482,n3=127.0.0.1:17483
for n in 1 2 3; do
  "$causet" serve "$system" --id "n$n" --cluster "$cluster" --data "$data/n$n" --listen "127.0.0.1:1648$n" >"$data/ready$n" &
  servers+=($!)
  until [ -s "$data/ready$n" ]; do
    kill -0 $!
    sleep 0.1
  done
done
redis-cli -e -p 16481 SET ready 1 >/dev/null

cpu_ticks() {
  for server in "${servers[@]}"; do cat "/proc/$server/stat"; done | awk '{ sum += $14 + $15 } END { print sum }'
}

for command in set incr; do
  before=$(cpu_ticks)
  printf '%s\n' 16481 16482 16483 | xargs -P 3 -n 1 redis-benchmark -q -t "$command" -c 8 -n "$requests" -p >/dev/null
  echo "$command: $((($(cpu_ticks) - before) * 1000000 / $(getconf CLK_TCK) / (3 * requests))) µs of CPU"
done
