#!/usr/bin/env bash
# Builds those of the programs whose sources have changed, in one run of Maven. The standard error shows the progress. In the archive it does nothing.
# Usage: scripts/build.sh node|router|cli|client|operator...
set -euo pipefail

# shellcheck source=scripts/programs.sh
. "$(dirname "${BASH_SOURCE[0]}")/programs.sh"

declare -A names=([node]="the node" [router]="the router" [cli]="the command line" [client]="the client" [operator]="the operator")
log_interval_seconds=5

# Reads Maven's output. A terminal gets one line that changes; a log gets a line every few seconds.
show_progress() {
  local line module="" downloads=0 shown=$SECONDS
  while read -r -t 1 line || [ $? -gt 128 ]; do # Above 128 the time for one line is over.
    case "$line" in
      *"Downloaded from"*) downloads=$((downloads + 1)) ;;
      *" @ omnisql-"*" ---") module=${line##* @ omnisql-} module=${module% ---} ;;
    esac
    printf -v line '  %3d s  %4d files downloaded  %s' $SECONDS "$downloads" "$module"
    if [ -t 1 ]; then
      printf '\r%s\e[K' "$line"
    elif [ $SECONDS -ge $((shown + log_interval_seconds)) ]; then
      echo "$line"
      shown=$SECONDS
    fi
  done
  [ ! -t 1 ] || echo
}

# Maven downloads the POMs of a module only when its turn has come. So each library gets a thread, and before the
# node's first build a second Maven fetches the POMs of Quarkus meanwhile.
package() {
  if [[ ${outdated[*]} == *node* && ! -d node/target ]]; then
    mvn "${options[@]}" io.quarkus.platform:quarkus-maven-plugin:help validate 2>&1 | grep --line-buffered 'Downloaded from' &
  fi
  mvn "${options[@]}" -T 7 package && return
  wait
  grep -q 'Could not transfer artifact' "$log" && mvn "${options[@]}" -U package # Two downloads of one file can collide.
}

for program in "${@:-none}"; do
  [[ $program =~ ^(node|router|cli|client|operator)$ ]] || { echo "Usage: scripts/build.sh node|router|cli|client|operator..." >&2 && exit 2; }
done
! is_archive || exit 0
cd "$programs_root"

# Two builds would overwrite each other's files.
exec 3<pom.xml
flock -n 3 || { echo "Waiting for another build ..." >&2 && flock -w 1800 3; }

outdated=()
what=""
for program in "$@"; do
  is_outdated "$program" || continue
  outdated+=("$program")
  what=${what:+${what/ and /, } and }${names[$program]}
done
[ -n "$what" ] || exit 0

find_java
check_maven
echo "Building $what (the first time downloads the libraries) ..." >&2
log=$(mktemp)
# Quarkus downloads with the threads of the common pool, which has only one on a machine with two cores.
export MAVEN_OPTS="-Dmaven.artifact.threads=16 -Djava.util.concurrent.ForkJoinPool.common.parallelism=8 ${MAVEN_OPTS:-}"
options=(-B -Dquick -pl "$(IFS=, && echo "${outdated[*]}")" -am)
[[ ${outdated[*]} == *operator* ]] || options+=(-DskipKubernetes)
if ! package </dev/null 2>&1 | tee "$log" | show_progress >&2; then
  tail -n 40 "$log" >&2
  echo "The build has failed; its log is $log" >&2
  exit 1
fi
rm -f "$log"
for program in "${outdated[@]}"; do touch "${jars[$program]}"; done
