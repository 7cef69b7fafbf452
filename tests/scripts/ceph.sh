#!/usr/bin/env bash
# Tests that a pool with `ceph` stalls, blocks and recovers as cluster/pool/ceph.h says.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
world=tests/cluster/pool/ceph.yaml
pool=clusters.lab.pool
rbd=clusters.lab.volumes.rbd

holds() { # ACTION CONDITION OPTION...
    expect_exit 0 "$orrery" run $world --set "timeline=[{at: 10s, $1}]" --set "expect=['$2']" "${@:3}"
}
stalls() { # ACTION LEAST MOST OPTION...
    holds "$1" "db.io.longest-stall >= $2 and db.io.longest-stall < $3 and db.io.failed == 0" "${@:4}"
}

# Any silent host costs the grace, and one that shuts down costs nothing.
for host in pve1 pve2; do
    stalls "fault: {machine: $host, crash: true}" 19s 23s
    stalls "fault: {link: $host/storage, down: true}" 19s 23s
    ! grep -q 'was offline' "$scratch/out" || fail "the volume is offline without $host"
    stalls "fault: {link: $host/storage, loss: 100%, direction: from}" 19s 26s
    stalls "shut-down: {machine: $host, for: 30s}" 0s 1s
done
stalls 'fault: {machine: pve2, crash: true}' 69s 73s --set $pool.ceph.heartbeat-grace=70s
stalls 'fault: {disk: pve2/disk1, dead: true}' 0s 17s
stalls 'fault: {link: pve2/lan, down: true, for: 30s}' 0s 1s
holds 'fault: {link: pve5/storage, down: true, for: 1min}' 'db.io.longest-stall > 59s and db.node == pve5 and db.longest-pause == 0s'
holds 'fault: {link: pve5/storage, down: true}}, {at: 1min, checkup: {new-order: false}, as: look' 'look.end and db.node == pve5' --set end.at=4min \
    --set 'accept=[lost-storage/db]'

# Requests go to the primaries. They need neither the coordinator nor its links, unless it has OSDs.
alone=(--set "$pool.disks=pve2..pve5/disk*" --set "$pool.ceph.monitors=[pve2, pve3, pve4]")
stalls 'fault: {machine: pve1, freeze: true}' 0s 100ms "${alone[@]}"
stalls 'fault: {link: pve1/storage, delay: 500ms}' 0s 100ms "${alone[@]}"
# A coordinator that was replaced cannot change the file system.
expect_exit 0 "$orrery" run $world --set 'timeline=[{at: 10s, fault: {link: pve1/lan, down: true, for: 30s}}]' \
    --set 'expect=[{reaches: a primary refuses a blocked client}]'
# Idle primaries notice a reboot that is shorter than the silence.
holds 'fault: {machine: pve2, crash: true, for: 30ms}' 'lab/rbd.health == healthy' --set 'vms.db.guest.io=[]' --set end.at=20s
# So does a primary that waits for the monitors meanwhile, and has no copy on that host yet.
for at in 29500 30000 30500; do
    expect_exit 0 "$orrery" run scenarios/fuzz/ceph-life.yaml --set 'ranges={copies: [3], rate: [200kB/s], osds: [pve*/disk1]}' \
        --set "timeline=[{at: 8s, fault: {disk: pve2/disk1, dead: true, for: 16s}}, {at: ${at}ms, fault: {machine: pve2, crash: true, for: 400ms}}]" \
        --set 'expect=[lab/scratch.health == healthy, pve2/disk1.pool-state == current]' --set end.at=2min --set 'accept=[missing-input]'
done
# A host that boots learns from the monitors which others are down.
stalls 'fault: {machine: pve4, crash: true}}, {at: 12s, fault: {machine: pve2, crash: true, for: 40s}' 41s 44s

# A host is marked down by two other hosts with OSDs, or else after 15 min (OSDMonitor::check_failure).
pair=(--set "$pool.disks=pve1..pve2/disk*" --set "$rbd.mirror=2" --set "$rbd.min-size=1")
stalls 'fault: {machine: pve2, crash: true, for: 1min}' 59s 65s "${pair[@]}"
stalls 'fault: {machine: pve2, crash: true}' 899s 903s "${pair[@]}" --set end.at=16min
stalls 'fault: {machine: pve2, crash: true}' 19s 23s "${pair[@]}" --set $pool.ceph.down-reporters=1
stalls 'shut-down: {machine: pve2, for: 30s}' 0s 1s "${pair[@]}"
stalls 'fault: {machine: [pve2, pve4], crash: true, for: 1min}' 59s 65s --set "$pool.disks=pve2..pve4/disk*" --set $rbd.min-size=1

# A small OSD has its share of the data, and a volume stays on its own `disks`, also in a recovery.
dies='fault: {disk: pve1/disk1, dead: true}'
holds "$dies" 'lab/rbd.health == degraded' --set 'nodes.pve1..pve5.disks=[{size: 32MiB, model: nvme}, {size: 128MiB, model: nvme}]'
holds "$dies" 'lab/rbd.health == healthy' --set "$rbd.disks=pve*/disk2"
holds "$dies" 'lab/rbd.health == healthy' --set "$rbd.disks=pve*/disk1" --set $pool.retire-after=10s --set 'accept=[missing-input/db/used]'
holds "$dies" 'lab/rbd.health == degraded' --set "$rbd.disks=pve1..pve3/disk1" --set $rbd.size=32MiB --set $pool.retire-after=10s

# A guest without HA migrates, and keeps its disk without the cluster's quorum, even when a host fails then.
stalls 'live-migrate: {vm: db, to: pve2}, outcome: succeeded' 0s 1s --set vms.db.ha=ignored
stalls 'fault: {link: pve5/lan, down: true, for: 80s}' 0s 100ms --set vms.db.ha=ignored --set end.at=3min
stalls 'fault: {switch: lan, crash: true, for: 80s}' 0s 100ms --set vms.db.ha=ignored
stalls 'fault: {switch: lan, crash: true}}, {at: 30s, fault: {machine: pve1, crash: true}' 19s 23s --set vms.db.ha=ignored
# Its folder of snapshots outlives the removal too.
holds 'apply-snapshot: db, outcome: any}, {at: 15s, power: {machine: db, do: power-off}}, {at: 20s, fault: {link: pve5/lan, down: true, for: 80s}},
    {at: 110s, power: {machine: db, do: power-on}}, {at: 115s, snapshot: db, outcome: succeeded' 'db.io.failed == 0' --set vms.db.ha=ignored
# A checkup starts it after a maintenance that shuts VMs down.
holds 'maintenance: {volume: lab/rbd, for: 2s}}, {at: 30s, checkup: {new-order: false}, as: look' 'look.end and db.state == running' \
    --set vms.db.ha=ignored --set $rbd.maintenance=shut-down

# Disks hang below min-size, until a host is back or the data is recovered.
two='fault: {machine: [pve2, pve3], crash: true'
stalls "$two, for: 1min}" 59s 65s
expect_said 'fewer copies of some data'
stalls "$two, for: 1min}" 19s 23s --set $rbd.min-size=1
stalls "$two}" 619s 630s --set end.at=11min
holds "$two}" 'pve3/disk1.pool-state == retired and pve3/disk2.pool-state == missing' --set $pool.retire-after=10s
stalls 'shut-down: {machine: pve2, for: 1min}}, {at: 30s, fault: {machine: pve4, crash: true}' 39s 50s
# A stall that has not ended keeps no limit.
"$orrery" run $world --set "timeline=[{at: 10s, $two}}]" --set 'expect=[db.io.longest-stall < 5min]' --strict >"$scratch/out" &&
    fail 'a disk that still hangs passes'
expect_said 'still'

# A guest does not boot while its disk hangs, whether that begins before or during the boot.
for ha in started ignored; do
    for start in 9s 20s; do
        expect_exit 0 "$orrery" run $world --set vms.db.ha=$ha --set vms.db.failover.boot-time=10s --set "timeline=[{at: 10s, $two, for: 30s}},
            {at: 5s, power: {machine: db, do: power-off}}, {at: $start, power: {machine: db, do: power-on}}]" \
            --set 'expect=[db.state == running, {never: db.state == running and lab/rbd.health == offline}]'
    done
done

holds 'fault: {machine: [pve3, pve5], crash: true}' 'db.group == failed' --set end.at=6min --set 'accept=[still-down/lab/rbd]'
holds "restart: db, outcome: any}, {at: 12s, $two}" 'db.state != running and lab/rbd.health == offline' --set vms.db.failover.boot-time=10s
expect_said 'cannot boot'
holds 'fault: {link: pve1/storage, down: true}}, {at: 40s, fault: {machine: pve5, crash: true}' 'db.state == running and db.node != pve1 and db.away > 3min' --set end.at=5min \
    --set "$pool.ceph.monitors=[pve2, pve3, pve4]" --set $rbd.min-size=1

# Without enough reporters the stall ends when the host is back, and a real Ceph needs longer for that.
holds 'fault: {machine: pve2, crash: true, for: 30s}' 'db.io.longest-stall < 40s' --set $pool.ceph.down-reporters=5 --json "$scratch/run.json"
grep -q 'difference/ceph-returns' "$scratch/run.json" || fail 'the limit on the stall has no caveat'
# The volume is only degraded meanwhile, so the report has to tell of the disks that hang.
holds 'fault: {machine: pve2, crash: true}' 'lab/rbd.health == degraded and db.io.longest-stall > 109s' --set $pool.ceph.down-reporters=5
expect_said 'db had no disk for 110 s'
holds 'fault: {machine: pve2, crash: true}' 'db.io.way == paused' --set $pool.ceph.down-reporters=5 --set 'vms.db.guest={}'
expect_said 'makes the disks hang for up to 15 min'

# A node without Ceph refuses a migration.
holds 'fault: {link: pve2/storage, down: true}}, {at: 40s, live-migrate: {vm: db, to: pve2}, as: move' 'move.outcome != succeeded and db.node == pve5' --set end.at=4min

# A shutdown or a power-off aborts a boot that waits for its disk, also that of a container which has moved.
waits='power: {machine: db, do: power-off}}, {at: 11s, fault: {link: pve5/storage, down: true}}, {at: 20s, power: {machine: db, do: power-on}, outcome: any'
moves='live-migrate: {vm: db, to: pve2}, outcome: any}, {at: 15s, fault: {link: pve2/storage, down: true, for: 100s}'
for machine in pve5 lab; do
    holds "$waits}, {at: 40s, shut-down: {machine: $machine}, as: stop" 'stop.outcome == succeeded' --set end.at=3min
done
holds "$waits}, {at: 40s, shut-down: {machine: pve5}, as: stop" 'stop.outcome == succeeded' --set end.at=3min --set vms.db.ha=ignored
for ha in started ignored; do
    container=(--set vms.db.migration=restart --set vms.db.failover.boot-time=10s --set "vms.db.ha=$ha" --set end.at=3min)
    holds "$moves}, {at: 60s, power: {machine: db, do: power-off}, outcome: succeeded" 'db.state == powered-down' "${container[@]}"
    holds "$moves}, {at: 60s, shut-down: {machine: pve2}, as: stop" 'stop.outcome == succeeded' "${container[@]}"
done
holds "$moves" 'db.state != running' --set vms.db.migration=restart --set vms.db.failover.boot-time=10s --set end.at=1min
expect_said 'its boot on pve2'

# Without most monitors, enough copies do not help, and nothing is marked out.
holds 'fault: {machine: [pve1, pve3], crash: true}' 'lab/rbd.health == offline and pve1/disk1.pool-state == missing' \
    --set $rbd.min-size=1 --set $pool.retire-after=10s
expect_said 'monitors had no quorum'
# The reason for a part of an outage is not given for all of it.
holds 'fault: {machine: [pve1, pve2, pve3, pve5], crash: true, for: 40s}}, {at: 10s, fault: {machine: pve4, crash: true}' \
    'pve1.state == running and db.state == running' --set end.at=4min
expect_said 'monitors had no quorum for 40.0 s'
stalls 'fault: {switch: storage, crash: true, for: 40s}' 39s 45s

# A patch sets noout, and its page names the risk.
patch='patch: {cluster: lab, nodes: [pve2], reboot: 1min}'
holds "$patch" 'pve2/disk1.pool-state == missing' --set $pool.retire-after=10s --set end.at=1min --set 'accept=[failed-order/patch1]'
holds "$patch" 'pve2/disk1.pool-state == retired' --set $pool.retire-after=10s --set end.at=1min --set $pool.ceph.noout=never --set 'accept=[failed-order/patch1]'
holds "$patch}, {at: 2min, fault: {machine: pve4, crash: true}" 'pve4/disk1.pool-state == retired' --set $pool.retire-after=10s --set end.at=3min
holds 'fault: {machine: pve4, crash: true}' 'lab/rbd.health == degraded' --set $pool.retire-after=10s --set $pool.ceph.noout=always
stalls 'patch: {cluster: lab, reboot: 20s}, outcome: succeeded' 0s 1s --set end.at=5min --html "$scratch/night.html"
grep -q 'one more crash blocks its disks' "$scratch/night.html" || fail 'the page lacks the risk'

expect_exit 0 "$orrery" validate $world --only storage.pool
expect_said 'crashes while another reboots'
! grep -q 'cannot recover\|too few hosts' "$scratch/out" || fail 'five hosts are too few'
expect_exit 0 "$orrery" validate $world --only storage.pool --set "$rbd.disks=pve1..pve3/disk1" --set $rbd.size=32MiB
expect_said 'cannot recover while'
expect_exit 0 "$orrery" validate $world --only storage.pool "${pair[@]}"
expect_said 'too few hosts'
expect_exit 1 "$orrery" validate $world --only storage.pool --set $rbd.min-size=3 --set $pool.ceph.monitors=pve1
expect_said 'would block whenever'
expect_said 'monitors would have no quorum'

refuses() { # TEXT SETTING...
    local settings=("${@:2}")
    expect_exit 2 "$orrery" check $world "${settings[@]/#/--set=}"
    expect_said "$1"
}
refuses 'has only 3 copies' $rbd.min-size=4
refuses 'in a pool that has' $rbd.min-size=2 $pool.ceph=null
refuses 'these drives are in 2' "$rbd.disks=pve1..pve2/disk*"
refuses 'is not in the pool' "$rbd.disks=pve*/disk1" "$pool.disks=pve*/disk2"
refuses 'disks: it is for a' "$rbd.disks=pve*/disk1" $pool.ceph=null
refuses 'to reach Ceph' networks.other=1Gbit/s $pool.ceph=other
refuses 'is not a node of' 'nodes.lone={memory: 1GiB, nics: [storage]}' $pool.ceph.monitors=lone
