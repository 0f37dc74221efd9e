#!/usr/bin/env bash
# Keeps 50 clients busy until it is killed, so that other sessions lose their backends in a cluster with max_connections = 5.
# Usage: scripts/pressure.sh URL
set -euo pipefail

script=$(mktemp)
trap 'kill $(jobs -p) 2>/dev/null; rm "$script"' EXIT
echo 'SELECT pg_sleep(0.1)' >"$script"
while true; do # A test may end these sessions.
  pgbench --no-vacuum --client=50 --rate=35 --latency-limit=1000 --time=86400 --file="$script" "$1" >/dev/null &
  wait $! || sleep 1
done
