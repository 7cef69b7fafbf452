#!/usr/bin/env bash
# Runs the tests. `scripts/run-tests.sh --help` has the options, and scripts/runner the code.
cd "${BASH_SOURCE[0]%/*}/.." || exit 2
export LC_ALL=C.UTF-8
exec "${PYTHON:-/usr/bin/python3}" -B -u scripts/runner "$@"
