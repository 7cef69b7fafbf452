#!/usr/bin/env bash
# Tests reports against the record of service, in random pairs of ordinary events: their figures, their causes, their list of
# harms in each output, their limits and their advice. FIRST and RUNS set the first seed and the number of scenarios.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

count=24
is_full_size && count=1000
expect_exit 0 "$PYTHON" scripts/draw-events.py "$scratch/events" --seed "${FIRST:-1}" --count "${RUNS:-$count}"
"$PYTHON" -B tests/lib/tools/harm_reports.py "$orrery" "$scratch" "$scratch"/events/*.yaml >"$scratch/out" ||
    fail "reports differ from the record; scripts/draw-events.py writes these scenarios: $(cat "$scratch/out")"
