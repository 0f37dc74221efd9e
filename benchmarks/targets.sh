#!/usr/bin/env bash
# Runs the benchmarks that have a target, and prints one Markdown table of results and targets. Their own tables go to standard error, and the single
# measurements to results/targets.txt. Takes about half an hour. Needs Python, curl, PgBouncer, a C compiler and about 20 GiB of disk.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

for program in python3 curl pgbouncer cc; do
  command -v $program >/dev/null || { echo "targets.sh: $program is needed" >&2 && exit 1; }
done
mkdir -p ../results
export RESULTS=$PWD/../results/targets.txt WORKLOAD="upserts tpcb" SYSTEM=replicated SECONDS_PER_RUN=4 RUN_IN=2
: >"$RESULTS"
status=0
{
  WARM_UP=30 ./writes.sh || status=1
  WARM_UP=30 FLUSH_MICROS=1000 FOLLOWER=no ./writes.sh || status=1
  CONNECTIONS=16 ./reads.sh || status=1
  ./large.sh || status=1
  ROUNDS=20 ./failover.sh || status=1
} >&2
python3 targets_report.py "$RESULTS"
exit $status
