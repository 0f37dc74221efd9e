#!/usr/bin/env bash
set -euo pipefail

command -v mvn >/dev/null || { echo "Maven 3.10 is missing"; exit 1; }
mvn -B -q compile dependency:copy-dependencies
