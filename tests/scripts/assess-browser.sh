#!/usr/bin/env bash
# The page of orrery assess --html in a browser: each finding, hostile names, the keyboard, contrast, 64 hosts, three sheets, and no request.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
type -P chromium >/dev/null || skip 'there is no chromium'
"$PYTHON" -B tests/lib/tools/assessment_checks.py "$orrery" "$scratch" || fail "the checks exit with $?"
