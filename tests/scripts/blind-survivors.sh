#!/usr/bin/env bash
# Tests that the fuzzer still finds the bugs of tests/data/blind that it once missed, and for which
# it was extended, and that the patch of every stored bug still applies.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"

while read -r file; do
    patch -p1 --force --silent --dry-run --input "$file" >/dev/null || fail "$file no longer applies; write its mistake into today's code again"
done < <(find tests/data/blind -name patch)

while read -r bug world sign; do
    expect_exit 0 env B="$B" "$PYTHON" scripts/fuzz-blind.py "tests/data/blind/$bug" --world "$world"
    expect_said "$sign"
done <<'END'
7/availability/failed-removal-keeps-disk-away hot-plug      lacks a disk
7/availability/hung-guest-not-doomed          timers        does not run
7/availability/start-wait-never-ends          timers        does not run while the node
7/safety/pause-not-stored                     replica-pause is being replicated, against the order
7/safety/restarts-not-counted                 restarts      more often than
7/safety/removed-disk-not-flushed             hot-plug      after its removal
7/safety/way-change-not-counted               rare-flushes  oracle
8/availability/witness-log-not-adopted        two-nodes     has no quorum
8/availability/quarantine-never-ends          cluster       stays in quarantine
8/safety/lease-wait-without-lag               cluster       one-instance
8/safety/resize-commits-failure               hot-plug      after a resize
END
