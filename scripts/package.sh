#!/usr/bin/env bash
# Builds omnisql-VERSION.tar.gz: node, router, command line, Java runtime, embedded PostgreSQL and the manual. It runs on Linux, on the processor
# architecture of this machine. Prints the path of the file.
# Usage: scripts/package.sh [FOLDER]     (default: target)
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/programs.sh
. "$root/scripts/programs.sh"
# shellcheck source=scripts/java-runtime.sh
. "$root/scripts/java-runtime.sh"

if [ $# -gt 1 ] || [[ ${1:-} == -* ]]; then
  echo "Usage: scripts/package.sh [FOLDER]" >&2
  exit 2
fi
folder=${1:-$root/target}
mkdir -p "$folder"
name=omnisql-$("$root/scripts/version.sh")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
lib=$work/$name/lib
mkdir -p "$lib"/{cli,config,scripts}

prepare_program node
prepare_program router
cp -r "$(dirname "${jar#*:}")" "$lib/node"
cp "${jar%%:*}" "$lib/node/"
case "$(uname -m)" in # The embedded PostgreSQL of the other architecture.
  x86_64) rm "$lib"/node/lib/main/io.zonky.*-arm64v8-*.jar ;;
  aarch64) rm "$lib"/node/lib/main/io.zonky.*-amd64-*.jar ;;
esac
prepare_program cli
cp -r "$jar" "$(dirname "$jar")/lib" "$lib/cli/"

echo "Making the Java runtime ..." >&2
make_java_runtime "$lib/runtime" >&2

cp "$root/run-local-cluster.sh" "$lib/"
cp "$root"/scripts/{jdk,local-groups,programs,run-node}.sh "$lib/scripts/"
cp "$root"/config/server-*.properties "$lib/config/"
cp -rP "$root"/{bin,docs,CHANGELOG.md,LICENSE,README.md,SECURITY.md} "$work/$name/"

echo "Packing ..." >&2
# Nearly everything is compressed already.
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mode=u+w,a+rX,go-w -c "$name" | gzip -1 >"$work/archive"
mv "$work/archive" "$folder/$name.tar.gz"
echo "$folder/$name.tar.gz"
