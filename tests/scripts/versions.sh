#!/usr/bin/env bash
# Tests that each row of the table of Windows versions has a scenario, and that warnings and reports
# name the settings of a version.
# shellcheck disable=SC2016 # the backquotes are the report's
. "${0%/*}/../lib/tools/script-test.sh"

expect_exit 0 "$orrery" test scenarios/versions

expect_exit 0 "$orrery" docs versions
rows=0
while read -r file; do
    grep -q 'version' "$file" || fail "$file does not name a version"
    rows=$((rows + 1))
done < <(grep -o 'scenarios/versions/[a-z-]*\.yaml' "$scratch/out")
((rows >= 40)) || fail "the table has only $rows rows"

"$orrery" check scenarios/versions/refused.yaml >"$scratch/warnings" 2>&1
for key in max-per-pair quorum interval threshold loses-ties preferred-site isolation priority \
    replica every points extend affinity start-after as move-storage storage; do
    grep -q "warning: $key: Windows Server 2008 R2 " "$scratch/warnings" || fail "no warning of $key"
done
"$orrery" check scenarios/versions/refused.yaml --set clusters.office.failover.follow-volume=1min \
    >"$scratch/warnings" 2>&1
grep -q 'follow-volume: .*(storage affinity)' "$scratch/warnings" || fail "a warning names no feature"
"$orrery" check scenarios/fuzz/saved.yaml --set 'ranges.version=[2008-r2]' >"$scratch/warnings" 2>&1
! grep -F '(null)' "$scratch/warnings" || fail "a warning names a setting that Windows does not have"
"$orrery" check scenarios/versions/refused.yaml --set clusters.office.version=none \
    --set nodes.old.version=none >"$scratch/warnings" 2>&1
! grep -q warning "$scratch/warnings" || fail "a warning without a version"

# A resolved scenario contains all settings of its version, and has the same hash.
hash_of() { "$orrery" run "$@" | sed -n 's/.* hash //p'; }
"$orrery" check scenarios/versions/drain.yaml --cell version=2012 --resolved >"$scratch/resolved.yaml"
[[ $(hash_of "$scratch/resolved.yaml") == "$(hash_of scenarios/versions/drain.yaml --cell version=2012)" ]] ||
    fail "the resolved scenario runs differently"

# The defaults of maps that the file omits show there too, and in a session, from which scripts read them.
echo '{networks: {lan: 1Gbit/s}, nodes: {hv1..hv3: {memory: 1GiB, nics: [lan]}}, clusters: {c: {nodes: hv*, version: 2022}},
    vms: {db: {cluster: c, memory: 16MiB}}}' >"$scratch/bare.yaml"
expect_exit 0 "$orrery" check "$scratch/bare.yaml" --resolved
for setting in 'mode: move' 'offline-action: save' 'type: production'; do
    expect_said "$setting"
done
for row in '2022 .balance.mode == "move"' '2012 .balance.mode == "none"' 'proxmox .ha != null'; do
    echo '{"jsonrpc": "2.0", "id": 1, "method": "list", "params": {"kind": "clusters"}}' |
        "$orrery" session "$scratch/bare.yaml" --set "clusters.c.version=${row%% *}" >"$scratch/listed" 2>/dev/null
    expect_exit 0 jq -e "select(.id == 1).result.parts[0].settings | ${row#* }" "$scratch/listed"
done

expect_exit 0 "$orrery" run scenarios/versions/isolation.yaml --cell version=2022 --json "$scratch/run.json"
expect_said 'version the defaults of Windows Server 2022 applied'
expect_said '4 min of db'\''s downtime is `isolation` (ResiliencyDefaultPeriod)'
grep -q '"property": *"ResiliencyDefaultPeriod"' "$scratch/run.json" || fail "the JSON names no default"
# A key that is given overrides the version, and is no default.
expect_exit 0 "$orrery" run scenarios/versions/isolation.yaml --cell version=2022 \
    --set clusters.office.isolation=250s
! grep -q 'is `isolation`' "$scratch/out" || fail "a given key is called a default"
expect_exit 0 "$orrery" run scenarios/versions/without-quorum.yaml --cell version=none
expect_said "Orrery's own defaults applied"
expect_said 'db kept its memory because of `without-quorum: pause`'
expect_exit 0 "$orrery" run scenarios/regress/a-line-too-slow-for-heartbeats.yaml
! grep -q 'kept its memory' "$scratch/out" || fail "a VM that has booted anew is said to have kept its memory"
expect_exit 0 "$orrery" run scenarios/regress/a-line-too-slow-for-heartbeats.yaml --set 'expect=[web.state != running]' \
    --set lines.wan.rate=1Gbit/s --set 'timeline=[{at: 10s, fault: {machine: node1..node3, crash: true}},
    {at: 40s, fault: {machine: node4, crash: true}}]'
! grep -q 'kept its memory' "$scratch/out" || fail "a VM that has not resumed is said to have kept its memory"

expect_exit 0 "$orrery" run scenarios/versions/migration.yaml --cell version=none
expect_said 'real hosts took 2.6 to 2.9 s more'
expect_exit 0 "$orrery" run scenarios/versions/migration.yaml --cell version=2012
expect_said 'migrations like this were compared'

# A VM that is given up with its volume is not said to be resumed.
expect_exit 0 "$orrery" run scenarios/versions/storage-outage.yaml --cell version=2019 --record "$scratch/outage.orr"
expect_exit 0 "$orrery" export "$scratch/outage.orr" --jsonl "$scratch/outage.jsonl"
grep -q volume.vm-not-resumed "$scratch/outage.jsonl" || fail "the pause of a VM that was given up does not end"
! grep -q volume.vm-resumed "$scratch/outage.jsonl" || fail "a VM that was given up is said to be resumed"
expect_exit 0 "$orrery" run scenarios/versions/evict.yaml --cell cut=10min
expect_said 'because node2 was evicted'
expect_exit 0 "$orrery" run scenarios/versions/replica-transfers.yaml --cell version=none
expect_said 'side by side because of `replica.max-transfers'
expect_exit 0 "$orrery" run scenarios/versions/host-shuts-down.yaml --cell version=2019
expect_said 'was saved because of `stop-action: save` (AutomaticStopAction)'
expect_exit 0 "$orrery" run scenarios/versions/backup-saves.yaml --cell version=2012-r2
expect_said 'old was saved because of `volumes.backup-saves: true`'
expect_exit 0 "$orrery" run scenarios/versions/full-disk.yaml --cell version=2016
expect_said 'grow was paused because of `when-full: pause`'
expect_exit 0 "$orrery" run scenarios/versions/live-merge.yaml --cell version=2008-r2
expect_said '`snapshots.live-merge: false`'
expect_exit 0 "$orrery" run scenarios/versions/cold-start.yaml --cell version=2022
expect_said '`failover.start-wait: 2min`'
expect_exit 0 "$orrery" run scenarios/versions/maintenance.yaml --cell version=2022
expect_said '`volumes.maintenance: shut-down`'
expect_exit 0 "$orrery" run scenarios/versions/reserve.yaml --cell version=2008-r2
expect_said 'node1 keeps 1.38 GiB for itself'
expect_exit 0 "$orrery" run scenarios/versions/migration.yaml --cell version=2012-r2 --verbose \
    --set nodes.node1..node2.migration.compress=0 --set 'expect=[$takes > $blackout]'
expect_said 'covers version: 2012-r2'

# A VM that fits only without the memory and space that a version reserves runs with a warning.
expect_exit 0 "$orrery" run scenarios/versions/worlds/office.yaml --set clusters.office.version=2022 \
    --set vms.db.memory=1000MiB --set clusters.office.volumes.Volume1.size=512MiB \
    --set 'expect=[db.state == running]' --set end.at=5s
expect_said "warning: 'node2' keeps"
expect_said 'warning: the state files of the VMs on office/Volume1 take 1000 MiB'
"$orrery" check scenarios/versions/isolation-of-a-vm.yaml --set 'expect=[office.quorum == 1]' >"$scratch/warnings" 2>&1 && fail "a condition is compared with 1"
grep -q 'compare it with true or false' "$scratch/warnings" || fail "no hint for a condition"
"$orrery" check scenarios/versions/isolation-of-a-vm.yaml >"$scratch/warnings" 2>&1
grep -q 'Windows would resume the others' "$scratch/warnings" || fail "no warning of unequal isolation"
expect_exit 0 "$orrery" run scenarios/versions/worlds/office.yaml --set vms.db.running=false \
    --set 'timeline=[{at: 3s, quick-migrate: {vm: db, to: node1}, outcome: refused}]'
expect_said '`fail-over` moves such a VM'
expect_exit 2 "$orrery" check scenarios/versions/unfit-target.yaml --cell target=bare \
    --set nodes.bare.version=none

# Saving a VM leaves no writes in a disk's cache, because the guest could not notice their loss.
expect_exit 0 "$orrery" run scenarios/regress/saved-with-writes-in-a-cache.yaml --record "$scratch/saved.orr"
expect_exit 0 "$orrery" export "$scratch/saved.orr" --what disk.lost-power --jsonl "$scratch/saved.jsonl"
grep -q '"host/disk2","unflushed_pages":0,' "$scratch/saved.jsonl" || fail "a saved VM has lost writes"
expect_exit 0 "$orrery" run scenarios/regress/host-shuts-down-in-a-storage-move.yaml
expect_said 'web was not saved with its node'
# Validation waits for a VM as long as its own isolation.
expect_exit 0 "$orrery" validate scenarios/versions/worlds/office.yaml --set vms.db.failover.isolation=2min
