#!/usr/bin/env bash
# Prints, checks or changes the version of OmniSQL. Its source is the root pom.xml.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

usage() {
  cat <<'TEXT'
Usage: scripts/version.sh [OPTION]

Prints the version of OmniSQL.

  --set VERSION    change it in all files, for example to 1.2.0 or 1.3.0-SNAPSHOT
  --check          fail unless all files have this version, and CHANGELOG.md has a section for it
  --check-tag TAG  like --check, and fail unless this version can be released with the Git tag TAG
  --notes          print its section of CHANGELOG.md
TEXT
}

fail() {
  echo "version.sh: $*" >&2
  exit 1
}

# for_each_copy FUNCTION: calls FUNCTION FILE PATTERN VALUE for each file that states the version. VALUE belongs after the first match of PATTERN.
for_each_copy() {
  local pom
  "$1" pom.xml '^  <version>' "$version"
  for pom in */pom.xml */*/pom.xml; do
    if grep -qs '^    <artifactId>omnisql</artifactId>' "$pom"; then "$1" "$pom" '^    <version>' "$version"; fi
  done
  "$1" manifests/helm/omnisql-operator/Chart.yaml '^version: ' "$(number)"
  "$1" docs/openapi.yaml '^  version: ' "$(number)"
  "$1" client/src/main/java/io/omnisql/client/ClientMain.java '^ *version = "omnisql-client ' "$(number)"
}

read_copy() { sed -nE "/$2/ { s/$2([[:alnum:].-]*).*/\1/p; q; }" "$1"; }

check_copy() {
  local found
  found=$(read_copy "$1" "$2")
  [ "$found" = "$3" ] || fail "$1 has the version '$found' instead of $3. Run scripts/version.sh --set $version"
}

write_copy() {
  local found
  found=$(read_copy "$1" "$2")
  [ -n "$found" ] || fail "$1 has no version after '$2'. Correct the list of files in this script"
  [ "$found" = "$3" ] || sed -i -E "0,/$2/ s/($2)[[:alnum:].-]*/\1$3/" "$1"
}

number() { echo "${version%-SNAPSHOT}"; }

notes() {
  awk -v number="$(number)" '/^## / { inside = $2 == number; found += inside; next } inside; END { exit !found }' CHANGELOG.md ||
    fail "CHANGELOG.md has no section '## $(number)'. Add it"
}

check() {
  for_each_copy check_copy
  notes >/dev/null
}

version=$(read_copy pom.xml '^  <version>')
[ -n "$version" ] || fail "pom.xml has no version"

case "$#:${1:-}" in
  0:) echo "$version" ;;
  2:--set)
    [[ $2 =~ ^(0|[1-9][0-9]*)(\.(0|[1-9][0-9]*)){2}(-SNAPSHOT)?$ ]] || fail "'$2' is not a version such as 1.2.0 or 1.3.0-SNAPSHOT"
    version=$2
    for_each_copy write_copy
    ;;
  1:--check) check ;;
  2:--check-tag)
    [ "$version" = "$(number)" ] || fail "$version cannot be released. Run scripts/version.sh --set $(number), and tag that commit"
    [ "$2" = "v$version" ] || fail "the tag of version $version must be v$version, not '$2'"
    check
    ;;
  1:--notes) notes ;;
  1:-h | 1:--help) usage ;;
  *) usage >&2 && exit 2 ;;
esac
