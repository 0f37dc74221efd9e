#!/usr/bin/env bash
# Measures durable writes with compare.py, which also gets the arguments. Compares a local cluster, a single PostgreSQL, and a primary with two
# synchronous standbys.
#
# Environment variables and their defaults:
#   WORKLOAD=upserts        upserts, transactions or tpcb; several are separated by spaces
#   CONNECTIONS="1 16 64"   numbers of connections to measure
#   ROUNDS=20               turns of each system
#   SECONDS_PER_RUN         the part of a turn that counts; by default 0.4 s
#   RUN_IN                  seconds at the start of a turn that do not count; by default a fifth of the turn
#   WARM_UP=40              seconds of load at each node before the first turn of a workload
#   PGBENCH_MODE=prepared   query mode of pgbench
#   SYSTEM=all              omnisql: measure only OmniSQL; replicated: leave out the single PostgreSQL
#   FOLLOWER=yes            no: leave out the clients at a follower, and those of PgBouncer (if installed) in front of the primary
#   FLUSH_MICROS            makes every fsync of every system take this many microseconds longer. Needs a C compiler
#   BENCH_PORT=25430        first of five ports for the plain PostgreSQL servers and PgBouncer
set -euo pipefail
folder=$(dirname "${BASH_SOURCE[0]}")

case ${SYSTEM:-all} in
  all) rivals=baseline,single ;;
  replicated) rivals=baseline ;;
  omnisql) rivals=none ;;
  *) echo "SYSTEM is 'all', 'omnisql' or 'replicated'" >&2 && exit 2 ;;
esac
case ${FOLLOWER:-yes} in
  yes) systems=leader,follower ;;
  no) systems=leader ;;
  *) echo "FOLLOWER is 'yes' or 'no'" >&2 && exit 2 ;;
esac
[ "$systems" = leader ] || [ "$rivals" = none ] || ! command -v pgbouncer >/dev/null || rivals+=,pgbouncer
read -r -a workloads <<<"${WORKLOAD:-upserts}"

BENCH_PORT=${BENCH_PORT:-25430} exec "$folder/compare.py" "${workloads[@]/%/${FLUSH_MICROS:+-slow}}" --systems "$systems" --rivals "$rivals" \
  --connections "${CONNECTIONS:-1 16 64}" --turns "${ROUNDS:-20}" --warm-up "${WARM_UP:-40}" --protocol "${PGBENCH_MODE:-prepared}" \
  ${SECONDS_PER_RUN:+"--measured-seconds=$SECONDS_PER_RUN"} ${RUN_IN:+"--run-in-seconds=$RUN_IN"} ${FLUSH_MICROS:+"--flush-micros=$FLUSH_MICROS"} \
  --port-offset 9000 --output "$folder/../results/writes" "$@"
