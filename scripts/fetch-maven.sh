#!/usr/bin/env bash
# Installs the Maven that the build needs as FOLDER/bin/mvn. An older mvn, such as Debian's, downloads it, so the mirrors of its settings apply.
# Usage: scripts/fetch-maven.sh FOLDER
set -euo pipefail

version=3.10.3

[ $# = 1 ] || { echo "Usage: scripts/fetch-maven.sh FOLDER" >&2 && exit 2; }
mkdir -p "$1"
folder=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work" # Outside the project, which refuses the older Maven.
mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy "-Dartifact=org.apache.maven:apache-maven:$version:tar.gz:bin" -DoutputDirectory=.
tar -xzf "apache-maven-$version-bin.tar.gz" --strip-components=1 -C "$folder"
