#!/usr/bin/env bash
# Runs the linters in the root of the tree; see scripts/lint.py.
cd "${BASH_SOURCE[0]%/*}/.." || exit 2
exec "${PYTHON:-/usr/bin/python3}" -B -u scripts/lint.py "$@"
