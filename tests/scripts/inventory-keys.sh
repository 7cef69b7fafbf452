#!/usr/bin/env bash
# Tests a sample of the keys of inventories: each changes the scenario, gives a caveat, or is listed
# as without bearing.
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" || exit 1

sample=(--sample 60)
if is_long 'all keys'; then
    sample=()
fi
expect_exit 0 "$PYTHON" "$root/tests/lib/tools/inventory_keys.py" "$orrery" "${sample[@]}"
expect_said 'give a caveat'
