#!/usr/bin/env bash
# Runs the commands of PowerShell that orrery assess prints, with orrery script, and sees their effects.
# shellcheck source=tests/lib/tools/powershell-test.sh
. "${0%/*}/../lib/tools/powershell-test.sh"
cd "$root" || exit 1
"$PYTHON" -B tests/lib/tools/assess_causes.py "$orrery" commands "$scratch" || fail "the checks exit with $?"
