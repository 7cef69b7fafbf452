#!/usr/bin/env bash
# Tests that without faults every order succeeds for each pair of features, or with
# ORRERY_TEST_LONG=1 for all combinations.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"

strength=2
[[ ${ORRERY_TEST_LONG:-0} != 1 ]] || strength=0
"$PYTHON" tests/lib/tools/combinations.py "$orrery" "$scratch" "$strength" || fail "a combination fails"
