# shellcheck shell=bash
# To be sourced. Finds the node, the router and the command line, in a checkout or in the folder lib of the archive. In a checkout it builds them.

programs_root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/jdk.sh
. "$programs_root/scripts/jdk.sh"

is_archive() { [ -x "$programs_root/runtime/bin/java" ]; }

# prepare_program node|router|cli: sets jar to the program (for the router its class path), and the array java to the command of the Java runtime.
prepare_program() {
  check_checkout "$programs_root"
  if is_archive; then
    use_unicode_locale
    java=("$programs_root/runtime/bin/java")
    jar=$programs_root/node/quarkus-run.jar
    [ "$1" != router ] || jar=$programs_root/node/omnisql-router.jar:$jar
    [ "$1" != cli ] || jar=$programs_root/cli/omnisql-cli.jar
  else
    find_jdk25
    java=("$JAVA_HOME/bin/java")
    if [ "$1" = node ]; then
      jar=$programs_root/node/target/quarkus-app/quarkus-run.jar
      build_if_outdated node "the node" pom.xml console/bundle.xml {libs/{base,admin,omnipaxos,postgres,backup},console,node}/{pom.xml,src/main}
    elif [ "$1" = router ]; then
      jar=$programs_root/router/target/omnisql-router.jar
      build_if_outdated router "the router" pom.xml {libs/{base,postgres},router}/{pom.xml,src/main}
      prepare_program node
      jar=$programs_root/router/target/omnisql-router.jar:$programs_root/node/target/quarkus-app/quarkus-run.jar
    else
      jar=$programs_root/cli/target/omnisql-cli.jar
      build_if_outdated cli "the command line" pom.xml {libs/{base,admin},cli}/{pom.xml,src/main}
    fi
  fi
  # Java would take the home folder from /etc/passwd, where that of a service account may not exist.
  [ -z "${HOME:-}" ] || java+=("-Duser.home=$HOME")
}

# build_if_outdated MODULE NAME SOURCE...: builds the jar if a source is newer. Prints nothing to the standard output.
build_if_outdated() {
  if [ -f "$jar" ] && [ -z "$(cd "$programs_root" && find "${@:3}" -newer "$jar" -print -quit)" ]; then
    return
  fi
  if ! command -v mvn >/dev/null; then
    echo "Maven 3.8 or newer is needed to build $2 (Debian: apt-get install maven)" >&2
    exit 1
  fi
  echo "Building $2 (the first time downloads its libraries) ..." >&2
  local log started=$SECONDS
  log=$(mktemp)
  # Quarkus downloads with the threads of the common pool, which has only one on a machine with two cores.
  local parallel_downloads="-Dmaven.artifact.threads=16 -Djava.util.concurrent.ForkJoinPool.common.parallelism=8"
  (cd "$programs_root" && MAVEN_OPTS="$parallel_downloads ${MAVEN_OPTS:-}" mvn -B -pl "$1" -am package -Dquick -DskipKubernetes) >"$log" 2>&1 &
  local maven=$!
  while kill -0 "$maven" 2>/dev/null; do
    sleep 0.5
    [ ! -t 2 ] || printf '\r  %3d s  %4d files downloaded  %-40s' $((SECONDS - started)) "$(grep -c 'Downloaded from' "$log")" \
      "$(grep -oE 'Building OmniSQL[ :A-Za-z]*' "$log" | tail -n 1)" >&2
  done
  [ ! -t 2 ] || printf '\n' >&2
  if ! wait "$maven"; then
    tail -n 40 "$log" >&2
    echo "The build has failed; its log is $log" >&2
    exit 1
  fi
  rm -f "$log"
  touch "$jar"
}
