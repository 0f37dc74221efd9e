#!/usr/bin/env bash
# Prints the end-to-end test classes of one turn, separated by commas. All classes together take too long for one run of continuous integration.
# Every turn has InstallIT and FailoverIT. Each other class belongs to one of thirteen consecutive turns.
# Usage: scripts/e2e-turn.sh NUMBER
set -euo pipefail
export LC_ALL=C

turns=13
if ! [[ ${1:-} =~ ^[0-9]{1,9}$ ]]; then
  echo "e2e-turn.sh: the turn must be a number, not '${1:-}'" >&2
  exit 2
fi

cd "$(dirname "${BASH_SOURCE[0]}")/../e2e/src/test/java/io/omnisql/e2e"
classes=InstallIT,FailoverIT
position=0
for file in *IT.java; do
  class=${file%.java}
  case "$class" in InstallIT | FailoverIT) continue ;; esac
  [ $((position % turns)) != $((10#$1 % turns)) ] || classes+=,$class
  position=$((position + 1))
done
echo "$classes"
