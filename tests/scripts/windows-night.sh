#!/usr/bin/env bash
# Tests drains and patches of Windows Server, and the one clock of a scenario.
# shellcheck disable=SC2016 # the backquotes are the messages'
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" || exit 2

cat >office.yaml <<'END'
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [10GiB], luns: {vms: 4GiB}}}
nodes:
  hv1..hv3: {memory: 8GiB, nics: [lan], disks: [1GiB]}
  dr: {memory: 8GiB, version: 2022, nics: [lan], disks: [1GiB]}
clusters:
  prod: {nodes: hv*, version: 2022, isolation: 0s, volumes: {Volume1: {lun: array/vms, coordinator: hv1}}}
vms:
  db: {cluster: prod, node: hv1, memory: 4MiB, disks: [{size: 16MiB, used: 8MiB, place: prod/Volume1}], guest: {io: [{rate: 1/s, writes: 100%}]}}
  lone: {node: hv1, memory: 4MiB, disks: [16MiB]}
end: {after-last: 20s}
END
holds() { # TIMELINE EXPECTATION OPTION...
    expect_exit 0 "$orrery" run office.yaml --set "timeline=[$1]" --set "expect=['$2']" "${@:3}"
}
old=(--set clusters.prod.procedure=orrery)

# A drain moves only roles, and waits for no backup.
drain='{at: 5s, drain: hv1, as: it}'
holds "$drain" 'it.outcome == succeeded and it.moved == 1 and lone.node == hv1'
expect_said 'the drain left lone on hv1'
holds "$drain" 'it.outcome == failed' "${old[@]}"
holds '{at: 5s, drain: {node: hv1, storage: local, to: [hv2]}, as: it}' 'lone.node == hv2'
backup='{at: 1s, backup: {volume: prod/Volume1, rate: 1Mbit/s}, as: nightly}'
patch='{at: 5s, patch: {cluster: prod, nodes: [hv1], reboot: 10s}, as: it}'
holds "$backup, $drain" 'it.outcome == succeeded and it.duration < 10s and nightly.outcome == failed'
holds "$backup, $patch" 'it.outcome == succeeded and it.duration < 30s and nightly.outcome == failed'
holds "$backup, $patch" 'it.duration > 60s and nightly.outcome == succeeded' "${old[@]}"
expect_exit 2 "$orrery" check office.yaml --set 'timeline=[{at: 5s, drain: {node: dr, procedure: windows}}]'
expect_said 'this node is in none'

# A VM that is no role follows its own stop and start actions.
holds "$patch" 'lone.state == running and lone.restarts == 0'
holds "$patch" 'lone.state == running and lone.restarts == 1' --set vms.lone.stop-action=shut-down
holds "${patch/10s/10s, unmovable: shut-down}" 'lone.state != running' --set vms.lone.starts-with-node=false

# A blocked node fails after its retries. An estimate has the same order, and decides the outcome, but no time.
night='{at: 5s, patch: {cluster: prod, reboot: 10s}, as: it}'
blocked=(--set vms.db.migration=none --set vms.db.memory=512MiB --set vms.lone.memory=512MiB --set 'vms.db.guest={}')
for scale in 1 8; do
    holds "$night" 'it.patched == 2 and it.failed == 1' "${blocked[@]}" --scale "$scale"
    expect_said 'after 4 attempts to drain it'
    [[ $(grep -oE '^hv. +- ' out | cut -c3 | paste -sd '') == 231 ]] || fail "wrong order of nodes at the scale $scale"
done
expect_exit 4 "$orrery" run office.yaml --set "timeline=[$night]" --set 'expect=[it.duration < 1h]' "${blocked[@]}" --scale 8
holds "$night" 'it.patched == 0' "${blocked[@]}" "${old[@]}"

# A node fails if its reboot outlasts the `reboot-timeout`, and comes back all the same.
holds "${patch/10s/2min, reboot-timeout: 3min}" 'it.outcome == succeeded'
holds "${patch/10s/2min, reboot-timeout: 1min}" 'it.failed == 1 and it.duration < 2min and hv1.membership == up' --set 'end={at: 3min}'
expect_said 'did not rejoin the cluster in time'

# A resynchronisation waits for 18:30 by the time of the report. The pause stands for the start of the window.
crash='{at: 10s, fault: {machine: hv1, crash: true}}, {at: 1min, pause-node: hv3}'
replicated=(--set 'vms.db.replica={to: dr, first-copy: done}' --set 'end={at: 3min}')
while read -r start key state; do
    holds "$crash" "db.replica.state == $state" "${replicated[@]}" --set "window-start='$start'" --set "time-of-day=$key"
done <<'END'
10:00 window-start resync-required
18:27 window-start resync-required
18:29 window-start replicating
10:00 22h replicating
10:00 '18:30' replicating
END
holds "$crash" 'db.replica.state == resync-required' "${replicated[@]}" --set "window-start='10:00'"
holds "$crash" 'db.replica.state == replicating' "${replicated[@]}" --set "window-start='10:00'" --set "vms.db.replica.resync.from='9:30'"

# So does a failback, and the report reads the same clock.
back=(--set 'vms.db.failover={preferred-owners: [hv1], failback: 0s, failback-from: "21:00", failback-for: 1h}' --set 'end={at: 2min}')
reboot='{at: 10s, fault: {machine: hv1, crash: true, for: 40s}}'
holds "$reboot" 'db.node == hv1' "${back[@]}" --set "window-start='21:10'"
holds "$reboot" 'db.node != hv1' "${back[@]}" --set "window-start='22:10'"
holds '{at: 2min, drain: hv1}' 'db.node != hv1' --set "window-start='21:10'"
expect_said 'The window lasts from 21:10'
holds '{at: 2min, drain: hv1}' 'db.node != hv1' --set "window-start='21:10'" --set 'time-of-day=23h 59min'
expect_said 'The window lasts from 00:01'

# An `at` may be a time of day, which is the first such time of the run.
restarts="{at: '23:59', restart: lone, as: one}, {at: '0:01', restart: lone, as: two}"
holds "$restarts" 'one.start == 1min and two.start == 3min' --set "time-of-day='23:58'"
holds "$restarts, {at: 30s, shut-down: dr}" 'one.start == 90s' --set "window-start='23:58'"
holds "{at: '22:01', drain: hv1, as: it}, {at: 3min, shut-down: dr}" 'it.start == 1min' --set "window-start='22:00'" --record clock.orr --json one.json
expect_said 'The window lasts from 22:01'
expect_exit 0 "$orrery" run clock.orr --json two.json
[[ $(jq .run_hash one.json) == "$(jq .run_hash two.json)" ]] || fail 'a recording has another clock'
holds '' 'db.state == running' --set "window-start='5:58'" --set "end={at: '6:00'}" --json one.json
[[ $(jq .simulated_ns one.json) == 120000000000 ]] || fail 'the run does not end at 6:00'
daily=(--set 'vms.lone.guest={io: [{rate: 1/s, phases: [{daily: "8:00", for: 1h, rate: 20/s}]}]}' --set 'end={at: 10s}')
holds '' 'lone.io.done > 100' "${daily[@]}" --set "window-start='8:30'"
holds '' 'lone.io.done < 100' "${daily[@]}" --set "window-start='9:30'"
while IFS='|' read -r status timeline clock message; do
    expect_exit "$status" "$orrery" check office.yaml --set "timeline=[$timeline]" --set "$clock"
    expect_said "$message"
done <<'END'
2|{at: '1:30', drain: hv1}|seed=1|a time of day needs `window-start` or `time-of-day`
2|{at: '24:00', drain: hv1}|time-of-day=1h|is no time of day
2|{at: 1s, shut-down: {machine: dr, for: '1:30'}}|time-of-day=1h|a colon may follow hours or minutes
0|{at: '0:55', drain: hv1}|time-of-day=1h|comes almost a day later
END

# An import leaves both to the `version`, and reads the start actions and a retry that never comes. Its night names the mounted ISO.
jq '(.vms[] | select(.name == "dc")) += {clustered: false, settings: {"Get-VM": {AutomaticStartAction: "Start"}}} |
    (.vms[] | select(.name == "files") | .settings["Get-ClusterResource"].RetryPeriodOnFailure) = "4294967295"' \
    "$root/tests/data/import/firm/north.json" >north.json
expect_exit 0 "$orrery" import north.json -o north.yaml
! grep -E 'time-of-day:|procedure:' north-imported.yaml || fail 'the import writes a needless key'
for line in 'always-starts: true' 'retry-after: 0s'; do
    grep -q "^ *$line$" north-imported.yaml || fail "the import lacks '$line'"
done
expect_exit 1 "$orrery" run north-patch-night.yaml --html night.html
grep -q 'label cannot move: the DVD' night.html || fail "the change request does not name the ISO"

# The backup that its comment offers can be added, also on a version without change tracking.
for build in 20348 9600; do
    jq ".clusters[0].build = $build | del(.vms[].start_after)" north.json >"$build.json"
    expect_exit 0 "$orrery" import "$build.json" -o "v$build.yaml"
    sed -i 's/^  # - {at: 10s, backup/  - {at: 10s, backup/' "v$build-patch-night.yaml"
    grep -q '^  - {at: 10s, backup' "v$build-patch-night.yaml" || fail "the night of build $build offers no backup"
    expect_exit 0 "$orrery" check "v$build-patch-night.yaml"
done
