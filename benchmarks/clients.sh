#!/usr/bin/env bash
# Connects many clients to one follower with default settings. Each has its own prepared statements, and two of three a tenant in a custom
# setting. All read and write in three rounds; the leader is killed during the second. Fails at any error or wrong answer.
# Variables and their defaults: CLIENTS 10000; ACTIVE 64, the clients that wait for an answer at once; PORT_OFFSET 8900.
set -euo pipefail

port_offset=${PORT_OFFSET:-8900}
clients=${CLIENTS:-10000}
# shellcheck source=benchmarks/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"

end_processes() { [ -z "${load_PID:-}" ] || kill "$load_PID"; }

metric() { curl -sf "$(cluster admin "$node")/q/metrics" | awk -v name="omnisql_$1" '$1 == name { print int($2) }'; }

# report STEP: waits for the end of the step.
report() {
  local seconds
  read -r -t 1200 -u "${load[0]}" seconds || fail "the clients have failed in the step '$1'"
  echo "| $1 | $seconds | $(metric backends) | $(metric backend_starts_total) | $(metric backend_reuses_total) | $(memory "$node" VmHWM) |"
}

has_rows() { [ "$(sql "$(address "$node")" -c 'SELECT count(*) FROM visit')" -ge "$1" ]; }

find_jdk25
"$root/scripts/build.sh" client
start_cluster
leader=$(node_of_role leader)
node=$((leader % 3 + 1))
sql "$(address "$node")" -c 'CREATE TABLE visit (client int, tenant text)'
coproc load {
  exec "$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx2g -cp "$root/client/target/omnisql-client.jar" "$root/benchmarks/ManyClients.java" \
    "jdbc:$(address "$node" | sed 's/app@//; s/?.*//')?prepareThreshold=1&sslmode=disable" "$clients" "${ACTIVE:-64}"
}

printf '| Step, for %s clients | Seconds | Backends | Started so far | Reused so far | Peak memory of their node, MiB |\n|---|--:|--:|--:|--:|--:|\n' "$clients"
report "log in"
echo >&"${load[1]}"
report "read and write"
echo >&"${load[1]}"
await 600 "the second round has not begun" has_rows $((clients + clients / 10))
cluster kill "$leader" >&2
report "the same, and the leader is killed"
echo >&"${load[1]}"
report "the same again"

wrong=$(sql "$(address "$node")" -c "SELECT count(*) FROM generate_series(0, $clients - 1) AS n LEFT JOIN (
  SELECT client, tenant, count(*) FROM visit GROUP BY 1, 2) AS stored ON client = n
  WHERE count IS DISTINCT FROM 3 OR tenant IS DISTINCT FROM CASE WHEN n % 3 > 0 THEN 'tenant ' || n END")
[ "$wrong" = 0 ] || fail "$wrong clients have wrong rows"
printf '\n%s. No error, no wrong answer, and each write is stored once.\n' "$(machine)"
