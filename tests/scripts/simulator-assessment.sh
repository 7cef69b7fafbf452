#!/usr/bin/env bash
# The simulator's page in Chromium, from a dropped export to next month's: findings, a proof, both runs, an answer, an acceptance, the print, and axe-core.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery && -s $B/simulator.html ]] || skip 'the simulator is not built; run make simulator'
type -P chromium >/dev/null || skip 'there is no chromium'
"$PYTHON" -B tests/lib/tools/simulator_checks.py chromium "$B" "$scratch" assessment || fail "the checks exit with $?"
