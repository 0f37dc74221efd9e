#!/usr/bin/env bash
# Runs the commands in the documents: every code block marked as "sh", in order, in one shell and in a fresh copy of this folder. Fails at the
# first command that fails. It uses other ports, so a running cluster is not affected.
# A block marked as "output" is what the commands before it must print on the standard output. In it, "…" stands for any text.
# Usage: scripts/tour.sh [FILE...]   (default: the README and all pages of the manual)
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"
cd "$root"

for program in psql curl git; do
  if ! command -v "$program" >/dev/null; then
    echo "tour.sh: $program is missing, so the documents' commands cannot be run" >&2
    [ "${CI:-}" != true ] && exit 0
    exit 1
  fi
done

documents=("$@")
if [ $# -eq 0 ]; then
  # The pages share one cluster. The tutorial expects a new one, and the page about sharding replaces it.
  mapfile -t others < <(printf '%s\n' docs/*.md | grep -vx -e docs/tutorial.md -e docs/sharding.md)
  documents=(docs/tutorial.md README.md "${others[@]}" docs/sharding.md)
fi
find_jdk25
export PATH=$JAVA_HOME/bin:$PATH OMNISQL_PORT_OFFSET=${OMNISQL_PORT_OFFSET:-400}
export OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS=60 # On a busy machine the default timeout causes elections that the documents do not expect.
export PSQLRC=/dev/null LANGUAGE=C # The documents show the default output of psql.
unset OMNISQL_DATA

fresh=$(mktemp -d)
cleanup() {
  (cd "$fresh" && ./run-local-cluster.sh stop) || true
  rm -rf "$fresh"
}
trap cleanup EXIT

git ls-files -z --cached --others --exclude-standard | tar --null --ignore-failed-read -c -T - | tar -x -C "$fresh"
if [ -f node/target/quarkus-app/quarkus-run.jar ]; then
  mkdir -p "$fresh/node/target"
  cp -r node/target/quarkus-app "$fresh/node/target/"
  touch "$fresh/node/target/quarkus-app/quarkus-run.jar"
fi
if [ -f router/target/omnisql-router.jar ]; then
  mkdir -p "$fresh/router/target"
  cp router/target/omnisql-router.jar "$fresh/router/target/"
fi
if [ -f cli/target/omnisql-cli.jar ]; then
  mkdir -p "$fresh/cli/target"
  cp -r cli/target/omnisql-cli.jar cli/target/lib "$fresh/cli/target/"
fi

# Every user of the machine sees the arguments of commands: no document may put the password there.
mkdir "$fresh/.bin"
for program in psql curl; do
  cat >"$fresh/.bin/$program" <<TEXT
#!/usr/bin/env bash
if [ -s '$fresh/data/password' ] && grep -qFf '$fresh/data/password' <<<"\$*"; then
  echo "tour.sh: the password is among the arguments of $program" >&2
  exit 1
fi
exec '$(command -v "$program")' "\$@"
TEXT
  chmod +x "$fresh/.bin/$program"
done
export PATH=$fresh/.bin:$fresh/bin:$PATH

# expect_output PLACE: compares the file .printed with the standard input. Spaces at the end of a line do not count.
expect_output() {
  local expected printed pattern
  expected=$(cat)
  printed=$(sed 's/ *$//' .printed)
  pattern=$(sed -e 's/[][\\*?()]/\\&/g' -e 's/…/*/g' <<<"$expected")
  printf '%s\n' "$printed"
  # shellcheck disable=SC2053 # The right side is a pattern.
  [[ $printed == $pattern ]] && return
  printf 'tour.sh: the commands printed the text above, but %s expects:\n%s\n' "$1" "$expected" >&2
  return 1
}
export -f expect_output

awk '
  /^```sh$/     { printf "%s", commands; commands = ""; block = "sh"; next }
  /^```output$/ { printf "{\n%s} >.printed\nexpect_output \"%s:%d\" <<\"OUTPUT\"\n", commands, FILENAME, FNR; commands = ""; block = "output"; next }
  /^```$/       { if (block == "output") print "OUTPUT"; block = "" }
  block == "sh"     { commands = commands $0 "\n" }
  block == "output" { print }
  END { printf "%s", commands }
' "${documents[@]}" >"$fresh/.tour"
[ -s "$fresh/.tour" ] || { echo "tour.sh: no block fenced as sh in ${documents[*]}" >&2; exit 1; }
(cd "$fresh" && bash -euo pipefail -v .tour)
echo "The commands of the documents work."
