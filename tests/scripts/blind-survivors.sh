#!/usr/bin/env bash
# The rules and endings that the survivors of a blind sample have led to still find those bugs.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"

while read -r bug world sign; do
    expect_exit 0 env B="$B" "$PYTHON" scripts/fuzz-blind.py "tests/data/blind/7/$bug" --world "$world"
    expect_said "$sign"
done <<'END'
availability/failed-removal-keeps-disk-away hot-plug      lacks disk 1
availability/hung-guest-not-doomed          timers        does not run
availability/start-wait-never-ends          timers        does not run while the node
safety/pause-not-stored                     replica-pause has paused that
safety/restarts-not-counted                 restarts      more often than
safety/removed-disk-not-flushed             hot-plug      after its removal
safety/way-change-not-counted               rare-flushes  oracle
END
