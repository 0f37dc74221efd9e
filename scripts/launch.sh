#!/usr/bin/env bash
# Becomes a program, for the commands of omnisql. OMNISQL_JAVA_OPTS adds options for the Java runtime of a node or router.
# With --background the program gets a session of its own and creates private files. The caller must have built it then.
# Usage: scripts/launch.sh [--background] node|router|client [ARGUMENT...]
set -euo pipefail

# shellcheck source=scripts/programs.sh
. "$(dirname "${BASH_SOURCE[0]}")/programs.sh"
# shellcheck source=scripts/node-cache.sh
. "$programs_root/scripts/node-cache.sh"

find_java
session=()
if [ "${1:-}" = --background ]; then
  shift
  umask 077
  session=(setsid)
elif [ "${1:-}" = router ]; then
  "$programs_root/scripts/build.sh" node router
else
  "$programs_root/scripts/build.sh" "${1:-}"
fi

node_cache=()
[ "${1:-}" != node ] || find_node_cache "${@:2}"
java=("${session[@]}" "${java[@]}")

export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
# Without a limit the heap would grow with the work, to a quarter of the machine's memory. A node needs about 160 MiB besides.
heap=256m
[[ ${1:-} != node || ${OMNISQL_JAVA_OPTS:-} == *-Xms* ]] || heap=224m # Java refuses an initial size above the limit.
# shellcheck disable=SC2206 # Several options in one variable are several words.
server=("${java[@]}" "@$programs_root/config/jvm.options" -Xms64m "-Xmx$heap" "${node_cache[@]}" ${OMNISQL_JAVA_OPTS:-})
case "${1:-}" in
  node) exec "${server[@]}" -jar "${jars[node]}" "${@:2}" ;;
  router) exec "${server[@]}" --enable-native-access=ALL-UNNAMED -cp "${jars[router]}:${jars[node]}" io.omnisql.router.RouterMain "${@:2}" ;;
  client) exec "${java[@]}" -XX:+UseSerialGC -Xmx512m -jar "${jars[client]}" "${@:2}" ;;
  *) echo "Usage: scripts/launch.sh [--background] node|router|client [ARGUMENT...]" >&2 && exit 2 ;;
esac
