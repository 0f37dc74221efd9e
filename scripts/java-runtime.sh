# shellcheck shell=bash
# To be sourced, after jdk.sh. make_java_runtime FOLDER puts a Java runtime there that holds what the node and the operator need.

java_runtime_modules=java.base,java.instrument,java.logging,java.management,java.naming,java.net.http,java.rmi,java.security.jgss
java_runtime_modules+=,java.security.sasl,java.sql,java.xml,jdk.crypto.ec,jdk.jfr,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported,jdk.zipfs

refuse_platform() {
  echo "$(basename "$0"): $*" >&2
  exit 1
}

# check_platform PLATFORM: ends the script unless it is empty or supported.
check_platform() {
  case "$1" in
    "" | linux/amd64 | linux/arm64) ;;
    *) refuse_platform "the platform must be linux/amd64 or linux/arm64, not '$1'" ;;
  esac
}

# find_runtime_platform WANTED: sets platform to that of the Java runtime. Ends the script if that would not run on Debian, or on WANTED, which may be empty.
# The runtime is a part of the JDK, so the JDK's programs decide. uname would be wrong for a JDK that runs under emulation.
find_runtime_platform() {
  local wanted=$1
  check_platform "$wanted"
  [ "$(uname -s)" = Linux ] || refuse_platform "the Java runtime is made from this machine's JDK, so run it on Linux"
  find_jdk25
  case "$(od -An -tx1 -j18 -N2 "$JAVA_HOME/bin/java")" in # The field e_machine of the ELF header.
    " 3e 00") platform=linux/amd64 ;;
    " b7 00") platform=linux/arm64 ;;
    *) refuse_platform "the JDK in $JAVA_HOME is neither for x86-64 nor for arm64" ;;
  esac
  ! grep -q ld-musl "$JAVA_HOME/bin/java" || refuse_platform "the JDK in $JAVA_HOME is for musl, but Debian needs one for glibc"
  [ "${wanted:-$platform}" = "$platform" ] ||
    refuse_platform "the JDK in $JAVA_HOME is for $platform, so its runtime would not run on $wanted. Build on a machine with $wanted"
}

# Debian's JDK has 700 MB of debug symbols in separate files, which --strip-debug would keep.
make_java_runtime() {
  find_runtime_platform ""
  "$JAVA_HOME/bin/jlink" --add-modules "$java_runtime_modules" --strip-debug --no-header-files --no-man-pages --compress zip-6 \
    --exclude-files '**.debuginfo' --generate-cds-archive --output "$1"
}
