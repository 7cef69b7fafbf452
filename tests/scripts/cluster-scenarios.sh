#!/usr/bin/env bash
# Tests that the shipped scenarios of clusters, shared volumes, replicas and sites meet their expectations.
. "${0%/*}/../lib/tools/script-test.sh"

expect_exit 0 "$orrery" test scenarios/{cluster,volumes,replica,sites}

# Check both clock drifts in the manual's table: the safe one, and the one at which a VM runs twice.
rows=0
while IFS='|' read -r _ version _ safe twice _; do
    for verdict in "0 $safe" "5 $twice"; do
        read -r code percent _ <<<"$verdict"
        ppm=$(awk -v percent="$percent" 'BEGIN { print percent * 10000 }')
        expect_exit "$code" "$orrery" run tests/cluster/members/drift.yaml --quiet \
            --set "vary.version=['${version//[\` ]/}']" --set "vary.drift=[-${ppm}ppm]"
    done
    rows=$((rows + 1))
done < <(grep -E '^\| `20[^|]*\| [0-9]+ s \| [0-9.]+ % \|' docs/internals/safety.md)
((rows == 3)) || fail "docs/internals/safety.md has $rows rows on clock drift"
