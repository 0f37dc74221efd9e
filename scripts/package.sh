#!/usr/bin/env bash
# Builds the archive: command line, node, router, load client, Java runtime, embedded PostgreSQL, the installer of the systemd service, and the manual.
# It runs on Linux, on the processor architecture of this machine's JDK. Prints the path of the file FOLDER/NAME.tar.gz, which has one folder NAME.
# Usage: scripts/package.sh [--name NAME] [FOLDER]     (defaults: omnisql-VERSION and target)
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/programs.sh
. "$root/scripts/programs.sh"
# shellcheck source=scripts/java-runtime.sh
. "$root/scripts/java-runtime.sh"

# Runs the archive's node as a cluster of one until it is ready, and writes the list of its classes for node-cache.sh. None of this user's settings applies.
list_classes() (
  cd "$(mktemp -d -p "$work")" || exit
  chmod a+x "$work" . # The PostgreSQL of root runs as another user.
  omnisql=(env -i "PATH=$PATH" "HOME=${HOME:-$work}" 'OMNISQL_JAVA_OPTS=-XX:TieredStopAtLevel=1 -XX:DumpLoadedClassList=../classes' "$package/bin/omnisql")
  "${omnisql[@]}" start --data "$PWD/node" --port-offset $((5000 + RANDOM % 8000)) &>log &
  server=$! started=$SECONDS
  trap 'kill "$server" 2>/dev/null; wait' EXIT
  until [ -f node/node.log ] && "${omnisql[@]}" status --data "$PWD/node" --wait --timeout 10 &>/dev/null; do
    if ! kill -0 "$server" 2>/dev/null || [ $((SECONDS - started)) -gt 300 ]; then
      tail -n 5 log >&2
      exit 1
    fi
    sleep 0.5
  done
)

name=omnisql-$("$root/scripts/version.sh")
if [[ ${1:-} == --name && ${2:-} =~ ^[[:alnum:]][[:alnum:]._-]*$ ]]; then
  name=$2
  shift 2
fi
if [ $# -gt 1 ] || [[ ${1:-} == -* ]]; then
  echo "Usage: scripts/package.sh [--name NAME] [FOLDER]" >&2
  exit 2
fi
find_runtime_platform ""
folder=${1:-$root/target}
mkdir -p "$folder"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
package=$work/$name
lib=$package/lib
mkdir -p "$lib"/{cli,client,config,images/postgres,scripts}

"$root/scripts/build.sh" node router cli client
cp -r "$(dirname "${jars[node]}")" "$lib/node"
cp "${jars[router]}" "$lib/node/"
case "$platform" in # The embedded PostgreSQL of the other architecture.
  linux/amd64) rm "$lib"/node/lib/main/io.zonky.*-arm64v8-*.jar ;;
  linux/arm64) rm "$lib"/node/lib/main/io.zonky.*-amd64-*.jar ;;
esac
for program in cli client; do
  cp -r "${jars[$program]}" "$(dirname "${jars[$program]}")/lib" "$lib/$program/"
done

echo "Making the Java runtime ..." >&2
java_runtime_modules+=,java.desktop # The client draws its plots with it.
make_java_runtime "$lib/runtime" >&2

cp "$root"/scripts/{build,embedded-postgresql,jdk,launch,node-cache,programs}.sh "$lib/scripts/"
cp -r "$root"/images/postgres/{omnisql-import,import} "$lib/images/postgres/"
cp "$root"/config/{jvm.options,{client,server}-*.properties} "$lib/config/"
cp -rP "$root/bin" "$root"/gcp/vm/{install.sh,omnisql-node.service,omnisql-journald.conf} "$package/"
# install.sh names the release by its programs. A machine that has it installs nothing.
release=$(cd "$package" && find . -type f -print0 | sort -z | xargs -0 sha256sum | sha256sum | cut -c1-16)
echo "$release" >"$package/release"
cp -r "$root"/{docs,CHANGELOG.md,LICENSE,README.md,SECURITY.md} "$package/"
make_cli_cache "$lib/runtime/bin/java" "$lib/cli"

echo "Listing the classes of a node ..." >&2
if list_classes || list_classes; then # The first attempt may meet a port that is in use.
  cp "$work/classes" "$lib/node/node.classes"
else
  echo "Warning: the node did not start here, so the archive's nodes get no cache of classes, and take twice as long to start." >&2
fi

echo "Packing ..." >&2
# Nearly everything is compressed already.
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mode=u+w,a+rX,go-w -c "$name" | gzip -1 >"$package.tar.gz"
mv "$package.tar.gz" "$folder/"
echo "$folder/$name.tar.gz"
