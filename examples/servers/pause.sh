#!/bin/sh
# Starts a collector and three servers of Raft, and pauses the leader for two seconds while a client writes and reads.
set -eu
causet collect --store traces --listen grpc=127.0.0.1:23317 --listen http=127.0.0.1:23318 \
  --listen page=127.0.0.1:23319 >collector.log 2>&1 &
collector=$!
servers=
# The servers stop first, so that the collector gets their last spans.
trap 'kill $servers; wait $servers; kill $collector; wait' EXIT
sleep 1

cluster=n1=127.0.0.1:23001,n2=127.0.0.1:23002,n3=127.0.0.1:23003
for n in 1 2 3; do
  causet serve raft --id n$n --cluster $cluster --data data/n$n --listen 127.0.0.1:2338$n \
    --otlp http://127.0.0.1:23318 "$@" >n$n.log 2>&1 &
  servers="$servers $!"
  echo $! >n$n.pid
done
until redis-cli -p 23381 SET count 0 2>&1 | grep -q OK; do kill -0 "$(cat n1.pid)"; sleep 0.2; done

port=23381
for count in $(seq 60); do
  if [ "$count" = 30 ]; then
    leader=$(redis-cli -p $port INFO | tr -d '\r' | sed -n 's/^leader://p')
    if [ "$leader" = n1 ]; then port=23382; fi
    kill -STOP "$(cat "$leader.pid")"
    (sleep 2; kill -CONT "$(cat "$leader.pid")") &
  fi
  redis-cli -p $port SET count "$count"
  redis-cli -p $((count < 30 ? 23381 + count % 3 : port)) GET count # Before the pause, from each server in turn.
  sleep 0.1
done >client.log
