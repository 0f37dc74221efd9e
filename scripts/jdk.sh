# shellcheck shell=bash
# To be sourced. find_jdk25 sets and exports JAVA_HOME to a JDK 25 or newer, or ends the script with what to install.

# The feature number of the JDK in folder $1; nothing when there is no compiler in it.
jdk_version() {
  local version
  [ -x "$1/bin/javac" ] && [ -x "$1/bin/java" ] || return 1
  # The release file is there in every vendor's JDK and spares a start of the JVM.
  version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release" 2>/dev/null)
  [ -n "$version" ] || version=$("$1/bin/javac" -version 2>&1 | sed -n 's/^javac \([0-9]*\).*/\1/p')
  [ -n "$version" ] && echo "$version"
}

jdk_folders() {
  local folder java
  [ -z "${JAVA_HOME:-}" ] || echo "$JAVA_HOME"
  for folder in /usr/lib/jvm/*25* /opt/*jdk*25* /opt/java/* "$HOME"/.sdkman/candidates/java/25* \
    "$HOME"/.jdks/*25*; do
    [ ! -d "$folder" ] || echo "$folder"
  done
  if java=$(command -v javac 2>/dev/null); then
    dirname "$(dirname "$(readlink -f "$java")")"
  fi
}

# In an ASCII locale, Java cannot open a path with other characters.
use_unicode_locale() {
  [ "$(locale charmap 2>/dev/null)" != ANSI_X3.4-1968 ] || export LC_ALL=C.UTF-8
}

find_jdk25() {
  local folder version
  use_unicode_locale
  while IFS= read -r folder; do
    if version=$(jdk_version "$folder") && [ "$version" -ge 25 ]; then
      export JAVA_HOME=$folder
      return 0
    fi
  done <<<"$(jdk_folders)"
  {
    echo "JDK 25 or newer is needed, and none was found in JAVA_HOME, the usual folders, or on the PATH."
    echo "Install one (Debian and Ubuntu: apt-get install openjdk-25-jdk or Eclipse Temurin's temurin-25-jdk),"
    echo "or set JAVA_HOME to it."
  } >&2
  exit 1
}

# Ends the script without Maven 3.10 or newer. The POM checks that too, but an older Maven may fail before, with a plugin's message.
check_maven() {
  local version
  command -v mvn >/dev/null || { echo "Maven 3.10 or newer is needed, and mvn is not on the PATH." >&2 && exit 1; }
  version=$(mvn -B --version | sed -n 's/.*Apache Maven \([0-9.]*\).*/\1/p')
  printf '3.10\n%s\n' "$version" | sort -CV && return
  echo "Maven 3.10 or newer is needed, but mvn is $version. scripts/fetch-maven.sh FOLDER installs one; then put FOLDER/bin first on the PATH." >&2
  exit 1
}

# Ends the script if Java, Quarkus or Maven would misread the path of the checkout $1.
check_checkout() {
  case "$(realpath "$1")/" in
    *[+:]* | *!/* | *\$[\$\{]*)
      echo "Java's tools cannot work in $1. Move it to a path without '+', ':', '!' and '\$'." >&2
      exit 1
      ;;
  esac
}
