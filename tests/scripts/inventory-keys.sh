#!/usr/bin/env bash
# Tests a sample of the keys of inventories: each changes the scenario, gives a caveat, or is listed
# as without bearing. Without --sample, the tool tests them all.
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" || exit 1

expect_exit 0 "$PYTHON" "$root/tests/lib/tools/inventory_keys.py" "$orrery" --sample 60
expect_said 'give a caveat'
