#!/usr/bin/env bash
set -euo pipefail

command -v go >/dev/null || { echo "Go 1.27 is missing"; exit 1; }
go vet ./...
go build -o check .
go build -o load ./payments
