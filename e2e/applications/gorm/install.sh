#!/usr/bin/env bash
set -euo pipefail

command -v go >/dev/null || { echo "go is missing (Debian: golang-go)"; exit 1; }
go vet ./...
go build -o check .
go build -o load ./payments
