#!/usr/bin/env bash
# Builds the files and images of a release. It publishes nothing: see docs/design/releasing.md.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"
# shellcheck source=scripts/java-runtime.sh
. "$root/scripts/java-runtime.sh"

cyclonedx_plugin=org.cyclonedx:cyclonedx-maven-plugin:2.9.3
all_parts=(manifest chart archives sbom images)
helm=${HELM:-helm}

usage() {
  cat <<'TEXT'
Usage: scripts/release.sh [--prefix PREFIX] [--output FOLDER] [PART...]

Builds the parts of a release (default: all), and SHA256SUMS with their checksums.

PART
  manifest  install.yaml, which installs the operator
  chart     the operator's Helm chart; needs Helm, and Python with PyYAML
  archives  the archive with all programs; needs JDK 25 and Maven
  sbom      the bill of materials, in CycloneDX format; needs JDK 25, Maven and Python
  images    the images node, postgres and operator, in Docker and as one file; needs JDK 25, Maven and Docker.
            postgres is also built with PostGIS, and for version 18

OPTIONS
  --prefix PREFIX  first part of the images' names, also in manifest and chart (default: localhost/omnisql)
  --output FOLDER  a new or empty folder for the files (default: target/release)
TEXT
}

# fail MESSAGE [EXIT-CODE]
fail() {
  echo "release.sh: $1" >&2
  exit "${2:-1}"
}

step() { printf '== %s (after %d:%02d)\n' "$1" $((SECONDS / 60)) $((SECONDS % 60)); }

selected() { [[ " ${parts[*]} " == *" $1 "* ]]; }

need() { command -v "$1" >/dev/null || fail "$1 is not installed. Install it, or select parts that do not need it (see --help)"; }

check_prerequisites() {
  # SHA256SUMS must not stand beside files of another commit or prefix.
  [ ! -e "$output" ] || [ -z "$(ls -A "$output")" ] || fail "$output is not an empty folder. Remove it, or choose another with --output"
  scripts/version.sh --check
  if selected chart; then need "$helm"; fi
  if selected chart || selected sbom; then need python3; fi
  if selected images; then need docker; fi
  if selected archives || selected sbom || selected images; then
    need mvn
    check_checkout "$root"
    find_runtime_platform ""
  fi
}

# One run of Maven serves the archive and the bill of materials.
compile() {
  local modules=node,router,cli,client goals=(package)
  if selected sbom; then
    modules+=,operator
    goals+=("$cyclonedx_plugin:makeAggregateBom" -DoutputFormat=json -DoutputReactorProjects=false -DprojectType=application
      -DincludeProvidedScope=false -DincludeBomSerialNumber=false)
    rm -f target/bom.json # Offline, the plugin writes nothing and succeeds.
  fi
  rm -rf {cli,client}/target/lib # Maven would leave the libraries of earlier builds there.
  mvn -B -q -Dquick -pl "$modules" -am "${goals[@]}"
}

build_manifest() {
  manifests/install.sh --images "$prefix" "$version" >"$files/install.yaml"
}

build_chart() {
  CI=true scripts/check-helm.sh # With CI it fails where it would skip.
  cp -rL manifests/helm/omnisql-operator "$work/chart"
  sed -i -e "s|repository: localhost/omnisql/|repository: $prefix/|" -e '/^# The defaults are the names of/d' "$work/chart/values.yaml"
  "$helm" package "$work/chart" --version "$version" --app-version "$version" --destination "$files" >/dev/null
  # The package must name the same images as the manifest.
  "$helm" template omnisql-operator "$files/omnisql-operator-$version.tgz" --namespace omnisql-system >"$work/chart.yaml"
  python3 scripts/compare-objects.py <(manifests/install.sh --images "$prefix" "$version") "$work/chart.yaml"
}

build_archives() {
  local archive reported
  archive=$(scripts/package.sh "$work")
  tar -C "$work" -xzf "$archive"
  reported=$("$work/omnisql-$version/bin/omnisql" --version)
  [ "$reported" = "omnisql $version" ] || fail "the archive reports '$reported' instead of version $version. Build in a new clone"
  mv "$archive" "$files/omnisql-$version-${platform/\//-}.tar.gz"
}

build_sbom() {
  scripts/complete-sbom.py target/bom.json "$JAVA_HOME" >"$files/omnisql-$version.cdx.json"
}

build_images() {
  local names=("$prefix"/{node,postgres,operator}:"$version" "$prefix/postgres:$version"-{pg18,postgis})
  # First, because the tag of PostgreSQL's version goes to the last image that is built for it.
  images/build.sh --prefix "$prefix" --tag "$version-postgis" --package postgresql-17-postgis-3 postgres
  images/build.sh --prefix "$prefix" --tag "$version"
  images/build.sh --prefix "$prefix" --tag "$version" --postgres-version 18 postgres
  names+=("$prefix/postgres:$(postgresql_version "$prefix/postgres:$version" 17)")
  names+=("$prefix/postgres:$(postgresql_version "$prefix/postgres:$version-pg18" 18)")
  docker save "${names[@]}" | gzip -1 >"$files/omnisql-images-$version-${platform/\//-}.tar.gz"
}

postgresql_version() { # IMAGE MAJOR
  docker run --rm --network none --entrypoint "/usr/lib/postgresql/$2/bin/postgres" "$1" --version | cut -d ' ' -f 3
}

prefix=localhost/omnisql
output=$root/target/release
parts=()
while [ $# -gt 0 ]; do
  case "$1" in
    --prefix)
      [[ ${2:-} =~ ^[a-z0-9][a-z0-9.-]*(:[0-9]+)?(/[a-z0-9][a-z0-9._-]*)*$ ]] ||
        fail "--prefix needs the first part of an image's name, in lower case, for example localhost/omnisql" 2
      prefix=$2 && shift
      ;;
    --output)
      [[ ${2:-} == [!-]* ]] || fail "--output needs a folder" 2
      output=$(realpath -m "$2") && shift
      ;;
    -h | --help) usage && exit 0 ;;
    manifest | chart | archives | sbom | images) parts+=("$1") ;;
    *) fail "unknown part or option: '$1' (see --help)" 2 ;;
  esac
  shift
done
[ ${#parts[@]} -gt 0 ] || parts=("${all_parts[@]}")

cd "$root"
version=$(scripts/version.sh)
check_prerequisites
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# The files reach the output folder only when all parts are built.
files=$work/files
mkdir -p "$files" "$output"

if selected archives || selected sbom; then
  step compile
  compile
fi
for part in "${all_parts[@]}"; do
  selected "$part" || continue
  step "$part"
  "build_$part"
done

(cd "$files" && sha256sum -- *) >"$work/SHA256SUMS"
mv "$files"/* "$work/SHA256SUMS" "$output/"
step "OmniSQL $version is in $output"
cd "$output" && du -h -- *
