#!/usr/bin/env bash
# Runs an OmniSQL cluster on this machine, as "omnisql demo" does. --help lists the commands.
OMNISQL_SCRIPT_NAME=./run-local-cluster.sh exec "$(dirname "${BASH_SOURCE[0]}")/bin/omnisql" demo "$@"
