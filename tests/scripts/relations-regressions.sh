#!/usr/bin/env bash
# Tests the relations between verdicts in the regression scenarios.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

# The relation `empty-within` has nothing to judge in these files.
expect_exit 0 "$PYTHON" -B tests/lib/relations/run.py "$orrery" --cpu-limit 10 {scenarios,tests}/regress \
    --relation={longer-run,destroyed-subject,removed-fault,second-opinion}
