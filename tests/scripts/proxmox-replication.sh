#!/usr/bin/env bash
# Tests the replication jobs of Proxmox VE: their reports, what they refuse, and their import.
. "${0%/*}/../lib/tools/script-test.sh"

zfs=$root/scenarios/proxmox/worlds/zfs.yaml
fails_over=$root/scenarios/proxmox/replica-fails-over.yaml
cd "$scratch" || exit 1

expect_exit 0 "$orrery" run "$fails_over" --html page.html
expect_said 'failed over to its replica on pve3'
hash=$(sed -n 's/.* hash //p' out)
"$orrery" check "$fails_over" --resolved >resolved.yaml
expect_exit 0 "$orrery" run resolved.yaml
expect_said "$hash"

holds() { # EXPECTATION TIMELINE OPTION...
    expect_exit 0 "$orrery" run "$zfs" --set "expect=[$1]" --set "timeline=[$2]" "${@:3}"
}
crash='{at: 5s, fault: {machine: pve2, crash: true, for: 3min}}'
no_ha=(--set 'clusters.lab.ha.rules=[]' --set vms.db.ha=ignored)
holds 'db.node == pve3 and db.replica.to == pve2' '{at: 5s, live-migrate: {vm: db, to: pve3}}' "${no_ha[@]}"
# Without a complete copy, the guest ends in the state `error`. It stays off until somebody starts it.
no_copy=(--set end.at=6min --set vms.db.disks='[{size: 64MiB, used: 32MiB}, 16MiB]' --set 'vms.db.replica={to: pve3, rate: 1MB/s}')
long_crash='{at: 5s, fault: {machine: pve2, crash: true, for: 4min}}'
holds 'db.group == failed and db.state != running and pve2.state == running' "$long_crash" "${no_copy[@]}"
expect_said "in the HA state 'error' after failed starts (this node has no complete copy"
holds 'db.node == pve2 and db.state == running and db.ledger.missing == 0' "$long_crash, {at: 5min, power: {machine: db, do: power-on}}" "${no_copy[@]}"
holds 'db.owner == pve1 and db.group == failed' "$crash" --set 'clusters.lab.ha.rules=[]' --set end.at=170s
holds 'db.node == pve3 and db.restarts == 1' '{at: 5s, fail-over: {vm: db, to: pve3}}'
holds 'db.state == running' '{at: 5s, fault: {disk: pve2/disk1, read-errors: 100%, for: 3s}},
    {at: 6s, fault: {machine: pve2, reboot: true, for: 1ms}}' --set end.at=8min
holds 'db.restarts == 0' '{at: 5s, patch: {cluster: lab, reboot: 1min}, outcome: succeeded}' --set end.at=10min
holds 'db.node == pve3 and db.restarts == 1 and db.replica.to == pve2' '{at: 5s, drain: pve2}' --set vms.db.migration=restart
holds 'db.restarts == 0 and db.node == pve2' '{at: 5s, patch: {cluster: lab, reboot: 1min}, outcome: succeeded}' \
    --set end.at=10min "${no_ha[@]}" --set clusters.lab.bulk-migrate=true

expect_exit 0 "$orrery" validate "$zfs"
expect_said 'host dies or hangs pve2 db restart 2 min'

refuses() { # WORDS SETTING
    expect_exit 2 "$orrery" check "$zfs" --set "$2"
    expect_said "$1"
}
refuses '1min to 168h' vms.db.replica.every=30s
refuses 'only between the nodes' 'timeline=[{at: 5s, live-migrate: {vm: db, to: pve1}}]'
refuses 'points: not possible' vms.db.replica.points=2
refuses 'cannot take snapshots' 'timeline=[{at: 1s, snapshot: {vm: db, name: before}}]'

# ---- replication.cfg ----

mkdir -p pve/nodes/{a,b,c}/qemu-server pve/ha
printf 'zfspool: tank\n\tcontent images\n' >pve/storage.cfg
printf 'vm: 100\n' >pve/ha/resources.cfg
printf 'name: db\nmemory: 128\nscsi0: tank:vm-100-disk-0,size=1G\n' >pve/nodes/a/qemu-server/100.conf
printf 'memory: 128\n' | tee pve/nodes/b/qemu-server/101.conf >pve/nodes/c/qemu-server/102.conf

import() { # STATUS LINES
    printf '%b\n' "local: 100-0\n\tcomment SECRET\n\t$2" >pve/replication.cfg
    expect_exit "$1" "$orrery" import pve -o site.yaml
    ! grep -l SECRET out site*.yaml || fail "a comment has got out"
}
gives() { # TEXT LINES
    import 0 "$2"
    grep -qF -- "$1" site-imported.yaml || fail "'$2' does not give: $1"
}
while read -r every schedule; do
    gives "every: $every" "target b\n\tschedule $schedule"
done <<'END'
5min */5
2h */2:00
20h 2,22:30
72h mon..fri 22:00
168h sun 01:00
24h daily
24h daily UTC
168h 2100-1-1 02:00 UTC
24h *-*-* 02:00 UTC
855min 8..17:0/15
END
expect_said 'gaps of 15 to 855 min'
gives 'every: 900s' 'target b'
gives 'to: c' 'target a\n\tsource c'
gives 'is disabled' 'target b\n\tdisable'
gives 'is being removed' 'target b\n\tremove_job full'
gives 'further replica on b' 'target b\n\nlocal: 100-1\n\ttarget c\n\tschedule */1'
gives 'rate: 10500kB/s' 'target b\n\trate 10.5'
expect_exit 0 "$orrery" run site.yaml --set 'timeline=[{at: 5s, drain: a}]' --set 'end={at: 1min}' \
    --set 'expect=[db.node == b and db.restarts == 0]'

for line in 'schedule */' 'schedule 25:00' 'schedule often' 'schedule UTC' 'rate fast'; do
    import 2 "target b\n\t$line"
    expect_said 'replication.cfg:4'
done

# A failover soon after a sync names the worst case, and validate does not wait a day for the next sync.
gives 'every: 24h' 'target b\n\tschedule daily'
expect_exit 0 "$orrery" run site-host-dies.yaml --scale 1
tr -s ' \n' ' ' <out | grep -q 'just before a sync would lose 24 h' || fail "the report lacks the worst case"
expect_exit 0 "$orrery" validate site.yaml
! tr -s ' \n' ' ' <out | grep -q 'checkup does not end' || fail "validate waits for the job"

# A guest without HA can be started before its job has opened the disks.
sed 's/\[started, ignored\]/[ignored, started]/' "$root/scenarios/fuzz/proxmox-replication.yaml" >ignored.yaml
expect_exit 0 "$orrery" run ignored.yaml --set 'end={at: 10s}' --set 'expect=[web.state == running]' \
    --set 'timeline=[{at: 15us, power: {machine: web, do: power-off}}, {at: 115us, power: {machine: web, do: power-on}}]'

# A job that waits for its retry does not know that its target is back.
"$orrery" run "$root/scenarios/proxmox/worlds/zfs.yaml" --set 'end={at: 4min}' --set 'expect=[]' \
    --set 'timeline=[{at: 10s, fault: {machine: pve3, crash: true, for: 3min}}]' >out
tr -s ' \n' ' ' <out | grep -q 'its last attempt failed' || fail "the report takes an old error for the present state"

expect_exit 0 "$orrery" run "$root/tests/cluster/replica/given-back.yaml"
expect_exit 0 "$orrery" run "$root/tests/cluster/replica/cancelled-move.yaml"
