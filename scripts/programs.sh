# shellcheck shell=bash
# To be sourced. Finds the programs, in a checkout or in the folder lib of the archive.

programs_root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/jdk.sh
. "$programs_root/scripts/jdk.sh"

is_archive() { [ -x "$programs_root/runtime/bin/java" ]; }

# The router runs with the libraries of the node.
declare -A jars
if is_archive; then
  jars[node]=$programs_root/node/quarkus-run.jar
  jars[router]=$programs_root/node/omnisql-router.jar
  jars[cli]=$programs_root/cli/omnisql-cli.jar
  jars[client]=$programs_root/client/omnisql-client.jar
else
  jars[node]=$programs_root/node/target/quarkus-app/quarkus-run.jar
  jars[router]=$programs_root/router/target/omnisql-router.jar
  jars[cli]=$programs_root/cli/target/omnisql-cli.jar
  jars[client]=$programs_root/client/target/omnisql-client.jar
  jars[operator]=$programs_root/operator/target/quarkus-app/quarkus-run.jar
fi

# Sets the array java to the command of the Java runtime.
find_java() {
  check_checkout "$programs_root"
  if is_archive; then
    use_unicode_locale
    java=("$programs_root/runtime/bin/java")
  else
    find_jdk25
    java=("$JAVA_HOME/bin/java")
  fi
  # Java would take the home folder from /etc/passwd, where that of a service account may not exist.
  [ -z "${HOME:-}" ] || java+=("-Duser.home=$HOME")
}

# is_outdated PROGRAM: whether its jar is missing, or older than one of its sources or of those of a library.
is_outdated() {
  ! is_archive || return 1
  local sources=("$programs_root"/{pom.xml,{libs/*,"$1"}/{pom.xml,src/main}})
  [ "$1" != node ] || sources+=("$programs_root"/{console/{pom.xml,bundle.xml,src/main},docs/openapi.yaml})
  [ "$1" != operator ] || sources+=("$programs_root/compose/prometheus")
  [ ! -f "${jars[$1]}" ] || [ -n "$(find "${sources[@]}" -path '*/libs/testkit/*' -prune -o -newer "${jars[$1]}" -print -quit)" ]
}

# The command line runs only briefly. Java would report an outdated cache of classes on the standard output; it then starts without it.
cli_options=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xmx512m '-Xlog:cds*=off,aot*=off')

# make_cli_cache JAVA FOLDER: writes the cache of parsed classes (class data sharing) beside the command line's jar, whole or not at all.
make_cli_cache() (
  scratch=$(mktemp -d -p "$2") || exit
  trap 'rm -rf "$scratch"' EXIT
  "$1" "${cli_options[@]}" "-XX:ArchiveClassesAtExit=$scratch/cache" -cp "$2/omnisql-cli.jar" \
    io.omnisql.cli.CacheTraining "$scratch" </dev/null >&2 && mv -f "$scratch/cache" "$2/omnisql-cli.jsa"
)
