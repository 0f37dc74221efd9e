#!/usr/bin/env bash
# Pushes the images in the files of scripts/release.sh, each under one name for all architectures. Log in to the registry first.
# Usage: scripts/push-release-images.sh omnisql-images-VERSION-linux-ARCH.tar.gz...
set -euo pipefail

fail() {
  echo "push-release-images.sh: $1" >&2
  exit "${2:-1}"
}

# The files use the same names, so each image gets its architecture as a suffix before the next file is loaded.
load() { # FILE ARCHITECTURE
  local name loaded
  loaded=$(docker load --input "$1" | sed -n 's/^Loaded image: //p' | sort)
  [ -n "$loaded" ] || fail "$1 has no image with a name"
  [ "$loaded" = "${names:-$loaded}" ] || fail "$1 has other images than the file before it. Build both again:"$'\n'"$loaded"$'\n'"instead of"$'\n'"$names"
  names=$loaded
  for name in $names; do docker tag "$name" "$name-$2"; done
  architectures+=("$2")
}

is_published() { # NAME
  local answer
  answer=$(docker manifest inspect "$1" 2>&1) && return
  [[ $answer == *"no such manifest"* || $answer == *"manifest unknown"* ]] || fail "cannot tell whether $1 exists: $answer"
  return 1
}

push() { # NAME
  local part parts=("${architectures[@]/#/$1-}")
  for part in "${parts[@]}"; do docker push "$part"; done
  docker manifest rm "$1" >/dev/null 2>&1 || true # The local list of a failed attempt.
  docker manifest create "$1" "${parts[@]}"
  docker manifest push --purge "$1"
}

[ $# -gt 0 ] || fail "name the files with the images, such as omnisql-images-1.2.0-linux-amd64.tar.gz" 2
names=""
architectures=()
for file in "$@"; do
  [[ $file =~ -linux-(amd64|arm64)\.tar\.gz$ ]] || fail "'$file' does not end with -linux-amd64.tar.gz or -linux-arm64.tar.gz" 2
  load "$file" "${BASH_REMATCH[1]}"
done

minor_versions=()
for name in $names; do
  if [[ $name =~ /postgres:[0-9]+\.[0-9]+$ ]]; then minor_versions+=("$name"); else push "$name"; fi
done
# Clusters with spec.postgresql.version use these tags, so a later release must not replace them.
for name in "${minor_versions[@]}"; do
  is_published "$name" || push "$name"
done
