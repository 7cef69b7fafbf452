#!/usr/bin/env bash
# Programs read the outcome and the cause of an order, never its sentence or a name in it.
. "${0%/*}/../lib/tools/script-test.sh"

[[ -x $B/planted/orrery ]] || skip "no $B/planted/orrery"
every=6
! is_long 'all scenarios' || every=1
"$PYTHON" tests/lib/tools/same_results.py "$B/planted/orrery" "$scratch" "${EVERY:-$every}" scenarios/regress/*.yaml ||
    fail "the comparison broke off"
