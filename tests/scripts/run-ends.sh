#!/usr/bin/env bash
# Tests that no default ends a run whose work goes on, and that a run without progress ends all the same.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

# Runs a world, and checks its exit status, the minute in which it ends, and whether it was cut short.
ends() { # WORLD STATUS FIRST-LAST whole|cut TIMELINE EXPECT [OPTION...]
    local found
    expect_exit "$2" "$orrery" run "$1.yaml" --json result.json --set "timeline=[$5]" --set "expect=[$6]" "${@:7}"
    found=$(jq -r '"\(.simulated_ns / 60e9 | floor) \(if tostring | test("cut-short") then "cut" else "whole" end)"' result.json)
    [[ ${found#* } == "$4" && ${found% *} -ge ${3%-*} && ${found% *} -le ${3#*-} ]] ||
        fail "$5: expected the minutes $3 and a $4 run, but got $found"
}

cat >pair.yaml <<'END'
networks: {lan: 10Mbit/s}
nodes: {a: {memory: 1GiB, nics: [lan], disks: [1GiB, 1GiB]}, b: {memory: 1GiB, nics: [lan], disks: [1GiB]}}
vms: {db: {node: a, memory: 4MiB, disks: [{size: 32MiB, used: 8MiB, as: vhdx}]}}
END
runs='db.state == running'
works='it.outcome == succeeded'

# ---- written waits ----
ends pair 0 180-180 whole '{at: 3h, restart: db, as: it}' "$works"
ends pair 0 150-150 whole '{at: 1s, fault: {link: b/lan, down: true, for: 150min}}' "$runs"
ends pair 0 120-120 whole '{at: 1s, shut-down: {machine: b, for: 2h}, as: it}' "$works"
ends pair 0 240-240 whole '{at: 1s, restart: db, as: one}, {when: one.end, delay: 4h, restart: db, as: it}' "$works"
ends pair 0 166-166 whole '{at: 1s, ping: {from: a, to: b, every: 100s, count: 101}, as: it}' 'it.received == 101'
ends pair 0 180-180 whole '{at: 1s, restart: db, as: it}' "$works" --set 'end={when: it.end, then: 3h}'
ends pair 0 90-90 whole '{at: 3h, restart: db}' "$runs" --until 90min
ends pair 0 60-60 whole '{at: 3h, restart: db}' "$runs" --until 1h

# ---- long copies ----
ends pair 0 130-150 whole '{at: 1s, backup: {vms: db, rate: 1KiB/s}, as: it}' "$works"
ends pair 0 130-150 whole '{at: 1s, move-storage: {vm: db, to: a/disk2, rate: 1KiB/s}, as: it}' "$works"
ends pair 0 61-600 whole '{at: 1s, export: db, as: it}' "$works" --set 'nodes.a.disks=[{size: 16GiB, throughput: 8Mbit/s}]' \
    --set 'vms.db.disks=[{size: 5GiB, used: 5GiB, as: vhdx}]'
slow=(--set networks.lan=20kbit/s)
ends pair 0 130-160 whole '{at: 1s, tcp-bulk: {from: a, to: b, bytes: 20MB}, as: it}' 'it.duration > 2h' "${slow[@]}"
full=(--set 'vms.db={node: a, memory: 20MiB, guest: {content: {zero: 0%}}}')
ends pair 0 130-170 whole '{at: 1s, live-migrate: {vm: db, to: b}, as: it}' "$works" "${slow[@]}" "${full[@]}"
in_step=(--set 'end={when: db.replica.state == replicating}')
ends pair 0 130-150 whole '' "$runs" --set 'vms.db.replica={to: b, compress: false, rate: 64kbit/s}' \
    --set 'vms.db.disks=[{size: 64MiB, used: 64MiB}]' "${in_step[@]}"
ends pair 0 300-301 whole '' "$runs" --set 'vms.db.replica={to: b, first-copy: {at: 5h}}' "${in_step[@]}"

# ---- work that outlasts its order, without an `end` ----
data=(--set 'vms.db.disks=[{size: 64MiB, used: 16MiB, as: vhdx}]')
copied='db.replica.state == replicating'
ends pair 0 30-40 whole '' "$copied" "${data[@]}" --set 'vms.db.replica={to: b, compress: false, rate: 64kbit/s}'
ends pair 0 0-0 whole '' "$runs" "${data[@]}" --set 'vms.db.replica={to: b, compress: false, rate: 64kbit/s}'
crawls=(--set 'nodes.a.disks=[{size: 16GiB, throughput: 8Mbit/s}]' --set 'nodes.b.disks=[16GiB]' --set 'vms.db.disks=[{size: 1GiB, used: 1GiB, as: vhdx}]')
ends pair 0 5-60 whole '{at: 1s, replicate: {vm: db, do: resync}}' "$copied" "${crawls[@]}" --set 'vms.db.replica={to: b, first-copy: done}'
fills=(--set 'vms.db.guest={io: [{rate: 1/s, size: 256KiB, writes: 100%}]}')
ends pair 0 18-60 whole '{at: 1s, backup: {vms: db}}' 'not db.snapshots.merging' "${crawls[@]}" "${fills[@]}"

# ---- no progress, and a written limit ----
never=(--set 'end={when: db.restarts > 5}')
ends pair 4 90-90 cut '{at: 30min, restart: db}, {at: 1s, ping: {from: a, to: b, every: 10s}}' "$runs" "${never[@]}"
expect_said 'no more progress'
ends pair 4 0-0 cut '{at: 1s, restart: db}' "$runs" "${never[@]}" # Nothing is left to happen.
busy=(--set 'vms.db.guest={ledgers: [{batch: 1, every: 1min}]}' --set 'vms.db.replica={to: b, first-copy: done}')
ends pair 4 60-60 cut '' "$runs" "${never[@]}" "${busy[@]}"
hot=(--set 'vms.db={node: a, memory: 256KiB, guest: {writers: [{pages: 128KiB, touch: 10/s}]}}' --set networks.lan=50kbit/s)
ends pair 4 60-60 cut '{at: 1s, live-migrate: {vm: db, to: b, policy: {rounds: 0, sent-limit: 0, when-not-converging: abort}}}' "$runs" "${hot[@]}"
ends pair 4 60-60 cut '{at: 1s, backup: {vms: db, rate: 1KiB/s}}' "$runs" --set end.at-most=1h

# ---- a recording repeats a long run ----
ends pair 0 180-180 whole '{at: 3h, restart: db, as: it}' "$works" --record long.orr
expect_exit 0 "$orrery" run long.orr --json again.json
[[ $(jq .run_hash again.json) == "$(jq .run_hash result.json)" ]] || fail 'the recording gives another run'

cat >cluster.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan]}}
clusters: {prod: {nodes: hv*, heartbeat: {interval: 2s}}}
vms:
  db: {cluster: prod, node: hv1, memory: 1MiB, failover: {boot-time: 10s}}
  web: {cluster: prod, node: hv1, memory: 1MiB, failover: {boot-time: 10s}}
END
ends cluster 0 135-137 whole '{at: 1s, patch: {cluster: prod, reboot: 45min}, as: it}' "$works"

# ---- VMs on their way back ----
crash='{at: 30s, fault: {machine: hv1, crash: true}}'
calm=(--set end.after-last=calm)
chain=(--set 'vms.db.failover={boot-time: 35min}' --set 'vms.web.failover={boot-time: 35min, start-after: [db]}')
ends cluster 0 1-2 whole "$crash" "$runs" "${calm[@]}"
ends cluster 0 70-71 whole "$crash" 'web.state == running' "${calm[@]}" "${chain[@]}"
ends cluster 0 70-71 whole "$crash" 'web.state == running' "${chain[@]}"
ends cluster 0 20-21 whole "$crash" "$runs" "${calm[@]}" --set clusters.prod.isolation=20min
ends cluster 1 11-12 whole "$crash" "$runs" "${calm[@]}" --set 'vms.db.failover.possible-owners=[hv1]'
ends cluster 1 1-2 whole "${crash/hv1/[hv1, hv2, hv3]}" "$runs" "${calm[@]}"
# A VM outside the cluster is awaited only if its host comes back.
lone=(--set 'vms.old={node: hv1, memory: 1MiB, starts-with-node: true, failover: {boot-time: 20min}}')
ends cluster 0 1-2 whole "$crash" "$runs" "${calm[@]}" "${lone[@]}"
ends cluster 0 21-22 whole "${crash/true/true, for: 1min}" 'old.state == running' "${calm[@]}" "${lone[@]}"
# Restoring saved memory takes longer than the wait for a VM that stays down, and with more memory longer than an hour.
saved=(--set 'nodes.a={memory: 8GiB, nics: [lan], disks: [{size: 16GiB, throughput: 8Mbit/s}]}' --scale 64 --set 'accept=[doubtful-estimate]')
keeps='node: a, stop-action: save, starts-with-node: true, guest: {content: {zero: 0%}}, disks: [32MiB]'
reboot='{at: 1s, shut-down: {machine: a, for: 1min}}'
ends pair 0 35-45 whole "$reboot" "$runs" "${saved[@]}" --set "vms.db={memory: 1GiB, $keeps}" "${calm[@]}"
ends pair 0 140-160 whole "$reboot" "$runs" "${saved[@]}" --set "vms.db={memory: 4GiB, $keeps}"
# The calm end waits for an item that a condition starts, and not for one whose condition never comes.
ends cluster 0 6-7 whole "$crash, {when: db.restarts > 0, delay: 5min, restart: web, as: it}" "$works" "${calm[@]}"
ends cluster 0 1-2 whole "$crash, {when: db.state == failed, restart: db}" "$runs" "${calm[@]}"

# A failed volume is awaited until the cluster tries it again, and a move of the volume brings it back at once.
office=$root/scenarios/versions/worlds/office
outage='{at: 5s, fault: {switch: storage, crash: true, for: 2min}}'
ends "$office" 0 61-63 whole "$outage" "$runs" --set clusters.office.version=2012
expect_said 'volumes.retry-after'
ends "$office" 0 3-4 whole "$outage, {at: 3min, move-volume: office/Volume1}" "$runs" --set clusters.office.version=2012
ends "$office" 0 11-14 whole "$outage, {at: 3min, checkup: {}}" "$runs" --set clusters.office.version=2022

# ---- a plan of a search awaits a VM that is on its way back, unless its recovery time is fixed ----
search=("$orrery" fuzz cluster.yaml --jobs 1 --runs 12 --faults machine --set 'vms.db.failover.boot-time=5min' --set "expect=[$runs]")
expect_exit 0 "${search[@]}"
expect_exit 1 "${search[@]}" --recovery 1min

# ---- the question of an import outlasts a long boot ----
cat >vms.csv <<'END'
Name,Host,Cluster,Platform,State,vCPUs,Memory (GB),Disk (GB),Storage,Storage type,HA,Host memory (GB)
db,hv1,prod,Hyper-V,running,2,2,10,vms,NFS,yes,16
web,hv2,prod,Hyper-V,running,2,1,10,vms,NFS,yes,16
END
expect_exit 0 "$orrery" import vms.csv -o site.yaml
echo 'vms: {db: {failover: {boot-time: 15min}}}' >>site.yaml
expect_exit 0 "$orrery" run site-host-dies.yaml
