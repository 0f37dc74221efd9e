#!/usr/bin/env bash
# Measures the first transactions of a new cluster, without and with the JDK's ahead-of-time cache. The cache comes from a leader that has
# executed the same load. Prints a Markdown table with the time and the processor time of the three Java processes.
#
# Environment variables and their defaults:
#   ROUNDS=2            how often each variant is measured
#   TRANSACTIONS=4000   transactions of pgbench's standard script in each of the two steps
set -euo pipefail

port_offset=9700
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"
find_jdk25
transactions=${TRANSACTIONS:-4000}

start() { OMNISQL_JAVA_OPTS=$1 start_cluster; }
fill() { bench -i "$(address 1)"; }
load() { bench -n -M prepared -c 4 -t $((transactions / 4)) "$(address 1)"; }

java_ticks() {
  local file
  for file in "$work"/cluster/node-*/node.pid; do
    [ ! -f "$file" ] || cat "/proc/$(cat "$file")/stat"
  done | awk '{ ticks += $14 + $15 } END { print ticks + 0 }'
}

# cell COMMAND...: prints the seconds of the command, and those of the Java processes.
cell() {
  local ticks started=$SECONDS
  ticks=$(java_ticks)
  "$@"
  printf ' %s / %s |' $((SECONDS - started)) $((($(java_ticks) - ticks) / $(getconf CLK_TCK)))
}

# row NAME JAVA_OPTIONS
row() {
  printf '| %s |' "$1"
  cell start "$2"
  fill
  cell load
  cell load
  echo
  cluster stop >&2
}

start "-XX:AOTMode=record -XX:AOTConfiguration=$work/%p.training"
fill
load
leader=$(cat "$work/cluster/node-1/node.pid")
cluster stop >&2
"$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:AOTMode=create "-XX:AOTConfiguration=$work/pid$leader.training" "-XX:AOTCache=$work/node.aot" \
  -jar "$root/node/target/quarkus-app/quarkus-run.jar" >"$work/out" 2>&1 || { tail "$work/out" >&2; exit 1; }

echo "The cache has $(du -m "$work/node.aot" | cut -f 1) MiB. Each cell: seconds / seconds of processor time in Java."
echo
echo "| variant | start | first $transactions transactions | next $transactions |"
echo "|---|--:|--:|--:|"
for ((round = 1; round <= ${ROUNDS:-2}; round++)); do
  row "without cache" ""
  row "with cache" "-XX:AOTMode=on -XX:AOTCache=$work/node.aot"
done
