#!/usr/bin/env bash
# Checks the web console. lint: types, style and format. test: unit tests, and tests in Chromium against a local cluster.
# It needs Node.js 26 or newer. Chromium is the program in $CHROMIUM, or chromium on the PATH.
# Usage: scripts/check-console.sh lint|test
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/../console"

fail() {
  echo "check-console.sh: $*" >&2
  exit 1
}

# Only on a developer's machine is a missing program no mistake.
skip() {
  [ "${CI:-}" != true ] || fail "$*"
  echo "SKIPPED: console: $*" >&2
  exit 0
}

[[ $# = 1 && $1 =~ ^(lint|test)$ ]] || fail "the argument must be lint or test"
command -v npm >/dev/null || skip "npm is not installed"
[ node_modules/.package-lock.json -nt package-lock.json ] || npm ci --ignore-scripts --no-audit --no-fund --loglevel=error

if [ "$1" = lint ]; then
  exec npm run --silent lint
fi
npm run --silent test:unit
CHROMIUM=$(command -v "${CHROMIUM:-chromium}") || skip "the browser tests need Chromium (Debian: chromium)"
export CHROMIUM
exec npm run --silent test:browser
