#!/usr/bin/env bash
# Checks the links and generated tables of the documents, the copies of the version, the workflows, and the format and style of all shell,
# Python, Go, Rust, PHP, TypeScript and Java files.
# A linter that is not installed is skipped with a message.
# Usage: scripts/lint.sh [ARGUMENT...]   (goals and options for a second run of Maven)
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/jdk.sh
. "$root/scripts/jdk.sh"
cd "$root"

status=0

# has PROGRAM ADVICE: only on a developer's machine may a linter be missing.
has() {
  command -v "$1" >/dev/null && return
  echo "SKIPPED: $1 is not installed ($2)" >&2
  [ "${CI:-}" != true ] || status=1
  return 1
}

# sources PATTERN: prints the paths of the files with such a name, without build results and data.
sources() {
  find . \( -name .git -o -name target -o -name node_modules -o -name .terraform -o -path ./data \) -prune -o -type f -name "$1" -print
}

# The scripts of the images have no file name extension.
shell_scripts() {
  sources '*.sh'
  grep -rlE '^#!/(usr/bin/env bash|bin/sh)' .ci bin images --exclude='*.sh'
}

# In one run of Maven, the linters of the largest module would delay its compiler while a core is idle.
lint_java() {
  mvn -B -q -T 2 --fail-at-end spotless:check checkstyle:check || return
  [ $# = 0 ] || mvn -B -q -T 2 --fail-at-end "$@"
}

# Java takes longest. The other linters use the processor time that it leaves.
find_jdk25
java_findings=$(mktemp)
trap 'rm -f "$java_findings"' EXIT
lint_java "$@" >"$java_findings" 2>&1 &
maven=$!
renice -n 10 -p $$ >/dev/null || true

if has shellcheck 'Debian: shellcheck'; then
  shell_scripts | xargs -d '\n' shellcheck -x || status=1
fi
if has ruff 'pip install ruff'; then
  sources '*.py' | xargs -d '\n' ruff check --quiet --no-cache || status=1
fi
if has mypy 'pip install mypy'; then
  # The files that have type annotations.
  sources '*.py' | xargs -d '\n' grep -lE '^ *def .*\) ->' |
    xargs -d '\n' mypy --strict --python-version "$(<.python-version)" --no-error-summary --cache-dir=target/mypy || status=1
fi
if has python3 'Python 3.14 or newer'; then
  scripts/check-links.py || status=1
  if python3 -c 'import yaml' 2>/dev/null || has PyYAML 'pip install PyYAML'; then
    scripts/check-reference.py || status=1
  fi
fi
if has gofmt 'Go 1.27'; then
  differences=$(sources '*.go' | xargs -d '\n' gofmt -d) || status=1
  [ -z "$differences" ] || { echo "$differences" && status=1; }
fi
if has cargo 'Rust 1.100'; then
  (cd e2e/drivers/tokio-postgres && cargo fmt --check && cargo clippy -q --locked --target-dir "$root/target/clippy" -- -D warnings) || status=1
fi
if has php 'Debian: php-cli'; then
  sources '*.php' | xargs -d '\n' -n 1 php -l | { ! grep -v '^No syntax errors'; } || status=1
fi
if has actionlint 'conda-forge: actionlint'; then
  actionlint .github/workflows/*.yml || status=1
fi
scripts/version.sh --check || status=1
scripts/check-console.sh lint || status=1
wait "$maven" || status=1
cat "$java_findings"

[ "$status" = 0 ] || echo "lint.sh: see the findings above. mvn spotless:apply formats the Java files." >&2
exit "$status"
