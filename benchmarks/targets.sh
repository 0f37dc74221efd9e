#!/usr/bin/env bash
# Runs the benchmarks that have a target, and prints one Markdown table of results and targets: see --targets of compare.py, which also gets the
# arguments. Takes about half an hour. Needs Python, curl, PgBouncer, a C compiler and about 20 GiB of disk.
set -euo pipefail
folder=$(dirname "${BASH_SOURCE[0]}")

exec "$folder/compare.py" --targets --connections "${CONNECTIONS:-1 16 64}" --turns "${ROUNDS:-20}" --protocol "${PGBENCH_MODE:-prepared}" \
  --warm-up 30 --output "$folder/../results" "$@"
