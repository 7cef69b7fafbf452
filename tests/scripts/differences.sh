#!/usr/bin/env bash
# Tests that a run with a version reports exactly those differences from Windows or Proxmox VE that
# affected it. Each row of `orrery docs differences` must have a case here.
. "${0%/*}/../lib/tools/script-test.sh"

meets() { # NAMES SCENARIO OPTION...
    local met
    "$orrery" run "scenarios/$2.yaml" "${@:3}" --json "$scratch/run.json" >"$scratch/out" 2>&1
    [[ $? == [014] ]] || fail "$2 has no verdict: $(head -n 1 "$scratch/out")"
    met=$(grep -B2 '"error": "' "$scratch/run.json" | sed -n 's/.*"name": "\(.*\)",/\1/p' | paste -sd' ')
    [[ $met == "$1" ]] || fail "${*:2} meets '$met', not '$1'"
    echo "$met" >>"$scratch/met"
}
in_office() { # NAMES VERSION ACTION OPTION...
    meets "$1" versions/worlds/office --set "clusters.office.version=$2" --set "timeline=[{at: 5s, $3}]" --set 'end={at: 40s}' "${@:4}"
}

move='live-migrate: {vm: db, to: node1}'
in_office 'fixed-times compression-rate' 2022 "$move" --verbose --html "$scratch/run.html"
expect_said 'windows the set-up and the switch-over of a move take as long as in Windows Server 2012'
grep -q 'Unlike Windows:</b> the set-up and the switch-over' "$scratch/run.html" || fail "the page names no difference"
in_office '' 2012 "$move"
in_office '' none "$move"
in_office ten-rounds 2012 "$move" --set 'vms.db.memory=64MiB' --set 'vms.db.guest={dirty: {rate: 400MB/s, interval: 100ms, working-set: 48MiB}}'
in_office '' 2012 'fault: {between: node2, and: [node1, node3], partition: true}'
in_office no-relay 2012 'fault: {between: node2, and: node1, partition: true}'
in_office offline-shuts-down 2022 'fail-over: {vm: db, to: node1}' --set 'vms.db.failover={offline-action: shut-down}'
in_office 'last-owner coordinator-time' 2022 'fault: {machine: node*, crash: true, for: 2s}' --set 'vms.db.failover={preferred-owners: [node3]}'

reads=(--set 'vms.db.guest={io: [{rate: 1/s}]}')
pair=("${reads[@]}" --set sans.array.controllers=2 --set sans.array.takeover=30s)
in_office coordinator-time 2022 'fault: {machine: array/controller1, crash: true}' "${pair[@]}"
in_office array-hand-over 2022 'fault: {machine: array, fail-over: true}' "${pair[@]}"

fast=(--set 'networks={lan: {rate: 25Gbit/s, rdma: true}, cluster: {rate: 25Gbit/s, rdma: true}, storage: 1Gbit/s}')
smb=(--set 'nodes={node1..node3: {memory: 1GiB, nics: [lan, cluster, storage], migration: {transport: smb}}}')
in_office 'fixed-times stream-rate no-compression' 2022 "$move" "${fast[@]}"
in_office 'fixed-times stream-rate no-compression' 2022 'patch: {cluster: office, nodes: [node2], reboot: 1min}' "${fast[@]}"
in_office 'fixed-times rdma' 2022 "$move" "${fast[@]}" "${smb[@]}"
in_office fixed-times 2022 "set-migration: {node: node2, transport: tcp}}, {at: 6s, $move"
in_office 'fixed-times smb-channel' 2022 "$move, as: move}, {when: move.step == pre-copy, delay: 20ms, fault: {switch: cluster, crash: true}" "${smb[@]}"

night=('patch: {cluster: office, reboot: 1s}' --set vms.db.migration=none --set 'vms.db.disks=[]' --set 'clusters.office.volumes=null')
in_office patch-retries 2012 "${night[@]}"
in_office backup-blocks-move 2022 "backup: {vms: db, rate: 8kbit/s}}, {at: 8s, $move" --set vms.db.disks.0.used=1MiB

in_pool() { # NAMES ACTION OPTION...
    meets "$1" pools/replace-a-drive --set clusters.prod.version=2022 --set vms.db.disks.0.used=16MiB \
        --set "timeline=[{at: 5s, $2}]" --set 'end={at: 90s}' --set 'expect=[]' "${@:3}"
}
in_pool repair-time 'fault: {disk: hv2/disk1, dead: true}}, {at: 60s, replace-disk: hv2/disk1'
in_pool 'repair-time retired-drive' 'fault: {disk: hv2/disk1, dead: true, for: 40s}' --set 'clusters.prod.pool={disks: hv*/disk*, retire-after: 1s}'
in_pool 'coordinator-time repair-time mirror-returns' 'fault: {disk: [hv2/disk*, hv3/disk*], dead: true, for: 20s}' --set 'clusters.prod.pool={disks: hv*/disk*, retire-after: 1h}'
in_pool paused-drives 'drain: hv3'
meets 'ceph-path ceph-stall ceph-recovery' fuzz/ceph
meets ceph-path fuzz/ceph --set 'timeline=[{at: 5s, fault: {link: pve4/lan, down: true}}]'
meets 'ceph-path ceph-corosync' fuzz/ceph --set 'timeline=[{at: 5s, fault: {link: pve4/lan, down: true}}]' --set vms.lone.disks.0.as=vhd
meets 'ceph-path ceph-stall ceph-recovery ceph-blocked ceph-returns' fuzz/ceph --set 'timeline=[{at: 5s, fault: {disk: [pve3/disk*, pve4/disk*], dead: true}}]'
in_pool no-checksums 'fault: {disk: hv2/disk*, phantom-writes: 100%}'
nas=(shares/controller-fails --cell protocol=smb --set clusters.prod.version=2012)
meets share-takeover "${nas[@]}"
meets '' "${nas[@]}" --set file-servers.filer.takeover=20s

meets one-threshold versions/heartbeats-across-subnets --cell version=2012-r2 --set 'vms={db: {cluster: office, node: node2, memory: 16MiB}}' \
    --set 'timeline=[{at: 2s, fault: {machine: node2, crash: true}}]'
meets '' versions/isolation-of-a-vm
meets shortest-isolation versions/isolation-of-a-vm --set 'timeline=[{at: 5s, fault: {machine: node2, freeze: true}}]'
meets cluster-service versions/service-crashes --cell version=2012-r2
meets quarantined-member versions/service-crashes --cell version=2019
meets '' versions/saved-with-host --cell what=nothing
meets saved-state-lost versions/saved-with-host --cell 'what=a power cut'
meets starts-at-once versions/boot-storm --cell version=2008-r2
meets balancing versions/balance --cell version=2016,joins=1min
meets redirection versions/backup --cell version=2008-r2
meets backup versions/backup-saves --cell version=2016
meets incremental-backup volumes/one-night
meets share-backup shares/backup --cell protocol=smb --set clusters.office.version=2022
meets coordinator-time versions/storage-outage --cell version=2012-r2,away=2min
meets '' versions/full-disk --cell version=2016
meets full-disk versions/full-disk --set vary.1.version=2012 --cell version=2012
meets full-volume versions/full-volume --cell version=2016
meets maintenance versions/maintenance --cell version=2022
meets planned-failover versions/saved-then-failed-over
meets 'planned-failover replica-suspended' versions/saved-then-failed-over --set nodes.branch.version=2012-r2
meets host-reserve versions/reserve --cell version=2022,memory=8000MiB
meets 'smart-paging host-reserve' memory/smart-paging --set nodes.node1.version=2022

meets ha-timers proxmox/host-crashes
meets 'ha-timers' proxmox/without-ha
meets bulk-migration proxmox/containers --set clusters.lab.bulk-migrate=false
meets '' proxmox/backup-job
meets 'ha-timers ha-rule-moves' proxmox/rules-are-enforced
meets '' proxmox/shutdown-policies --cell policy=migrate
in_office ha-volumes proxmox 'pause-node: node3' --set clusters.office.witness=none
meets '' proxmox/storage-is-lost
meets 'ha-timers pvesr-comparison' proxmox/replica-fails-over
meets ha-rule-moves proxmox/replica-migrates --set 'clusters.lab.ha.rules=[]'

# This PC's firmware consists of HLT instructions, and runs with interrupts off.
head -c 65536 /dev/zero | tr '\0' '\364' >"$scratch/halts"
in_office crash-stays-off 2022 'pause-node: node3' \
    --set "vms.pc={node: node1, memory: 16MiB, guest: {machine: pc, boot: {rom: $scratch/halts}}}"

# ---- which differences could carry a figure across its limit ----
warns() { # NAMES TIMELINE EXPECTATIONS OPTION...
    local found
    expect_exit 0 "$orrery" run scenarios/versions/worlds/office.yaml --set clusters.office.version=2019 --set end.at=6min \
        --set 'vms.db.guest={io: [{rate: 1/s, writes: 100%}]}' --set 'vms.other={cluster: office, node: node3, memory: 1MiB}' \
        --set sans.array.controllers=2 --set "timeline=[$2]" --set "expect=[$3]" "${@:4}" --json "$scratch/run.json"
    found=$(sed -n 's|.*"name": "difference/\(.*\)",|\1|p' "$scratch/run.json" | sort -u | paste -sd' ')
    [[ $found == "$1" ]] || fail "${*:2} warns of '$found', not of '$1'"
}
warns '' '{at: 5s, fault: {link: [node2/lan, node2/cluster], down: true, for: 60s}}' 'db.restarts == 0' --set 'clusters.office.networks={storage: none}'

# A difference prolongs its own interval, and not a longer one of another cause.
hand_over='{at: 5s, fault: {machine: array, fail-over: true}}'
warns array-hand-over "$hand_over" 'db.io.longest-stall < 15s'
warns '' "$hand_over, {at: 2min, fault: {disk: array/disk1, stuck: true, for: 40s}}" 'db.io.longest-stall < 45s'
warns '' "{at: 5s, $move}, {at: 30s, fault: {machine: node1, crash: true}}" 'db.longest-pause < 5min' --set vms.db.failover.boot-time=0s
coordinator=('{at: 5s, fault: {machine: node1, crash: true}}' --set clusters.office.volumes.Volume1.coordinator=node1)
warns coordinator-time "${coordinator[0]}" 'db.io.longest-stall < 7s' "${coordinator[@]:1}"
warns '' "${coordinator[0]}" 'db.io.longest-stall < 9s' "${coordinator[@]:1}"

for name in $("$orrery" docs differences | sed -n 's/^| [^A-Z]\([a-z-]*\). |.*/\1/p'); do
    grep -qE "(^| )$name( |$)" "$scratch/met" || fail "no case meets $name"
done
