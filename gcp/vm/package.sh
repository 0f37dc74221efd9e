#!/usr/bin/env bash
# Creates the archive of scripts/package.sh with the folder name omnisql-node, which startup.sh expects.
# Usage: gcp/vm/package.sh [--platform linux/amd64|linux/arm64] [FILE]     (default: gcp/vm/target/omnisql-node.tar.gz)
# The archive is for the platform of this machine's JDK. With --platform, the script refuses to make one for another.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"
# shellcheck source=scripts/java-runtime.sh
. "$root/scripts/java-runtime.sh"

platform=""
if [ "${1:-}" = --platform ]; then
  platform=${2:?--platform needs a value}
  shift 2
fi
if [ $# -gt 1 ] || [[ ${1:-} == -* ]]; then
  echo "Usage: gcp/vm/package.sh [--platform linux/amd64|linux/arm64] [FILE]" >&2
  exit 2
fi
find_runtime_platform "$platform"

file=${1:-$root/gcp/vm/target/omnisql-node.tar.gz}
mkdir -p "$(dirname "$file")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
archive=$("$root/scripts/package.sh" --name omnisql-node "$work")
mv "$archive" "$file"
echo "$file: $(du -h "$file" | cut -f1), release $(tar -xzO omnisql-node/release <"$file"), for $platform"
