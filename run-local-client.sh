#!/usr/bin/env bash
# Generates load on the local cluster, as "omnisql load" does. --help lists the options.
OMNISQL_SCRIPT_NAME=./run-local-client.sh exec "$(dirname "${BASH_SOURCE[0]}")/bin/omnisql" load "$@"
