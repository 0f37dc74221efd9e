#!/usr/bin/env bash
# Measures reads by primary key at each read level, and new connections, with compare.py, which also gets the arguments. The rivals are a single
# PostgreSQL, and PgBouncer if it is installed.
#
# Environment variables and their defaults:
#   CONNECTIONS="1 16 64"   numbers of connections to measure
#   ROUNDS=20               turns of each system
#   SECONDS_PER_RUN         the part of a turn that counts; by default 0.4 s
#   WARM_UP=15              seconds of load for each read level before the first turn
#   BENCH_PORT=25440        first of five ports for the plain PostgreSQL servers and PgBouncer
set -euo pipefail
folder=$(dirname "${BASH_SOURCE[0]}")

rivals=single
! command -v pgbouncer >/dev/null || rivals+=,pgbouncer

BENCH_PORT=${BENCH_PORT:-25440} exec "$folder/compare.py" read-levels logins --rivals "$rivals" \
  --connections "${CONNECTIONS:-1 16 64}" --turns "${ROUNDS:-20}" --warm-up "${WARM_UP:-15}" ${SECONDS_PER_RUN:+"--measured-seconds=$SECONDS_PER_RUN"} \
  --port-offset 9300 --output "$folder/../results/reads" "$@"
