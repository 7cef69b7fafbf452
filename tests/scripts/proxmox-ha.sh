#!/usr/bin/env bash
# Tests the cases in which Proxmox VE is harsher than one might expect.
# shellcheck disable=SC2016 # the backquotes are the program's
. "${0%/*}/../lib/tools/script-test.sh"

holds() { # WORLD END TIMELINE EXPECTATIONS SETTING...
    local settings=() setting
    for setting in "${@:5}"; do settings+=(--set "$setting"); done
    expect_exit 0 "$orrery" run "scenarios/proxmox/$1.yaml" --set "end={at: $2}" --set "timeline=[$3]" --set "expect=[$4]" "${settings[@]}"
}
says() { tr -s ' \n' ' ' <"$scratch/out" | grep -qF -- "$1" || fail "line ${BASH_LINENO[0]}: the report lacks: $1"; }
crash='{at: 10s, fault: {machine: pve3, crash: true}}'

# ---- a node that is back at once waits for its old lock ----
holds worlds/lab 3min '{at: 10s, fault: {machine: pve3, crash: true, for: 20s}}' 'db.node == pve3 and db.state == running and db.away == 2min +- 3%'
says 'the old lock of pve3 has to expire'
holds worlds/lab 3min '{at: 10s, fault: {machine: pve3, freeze: true}}, {at: 90s, move-vm: db, as: move}' 'db.away == 2min +- 3%, move.cause == not-fenced'
holds worlds/lab 3min '{at: 10s, shut-down: {machine: pve3, for: 20s}}' 'db.state == running and db.away < 40s' vms.db.failover.boot-time=1s

# ---- the watchdog ----
lone='vms.test={cluster: lab, node: pve3, memory: 4MiB, ha: ignored}'
leave='{at: 5s, move-vm: db}, {at: 5s, move-vm: web}'
holds worlds/lab 11min "$leave, {at: 9min, fault: {link: pve3/lan, down: true, for: 90s}}" 'test.state != running' "$lone"
holds worlds/lab 13min "$leave, {at: 11min, fault: {link: pve3/lan, down: true, for: 90s}}" 'test.state == running, test.restarts == 0' "$lone"
# The master closes its watchdog when it loses the quorum, which it cannot do while it hangs.
holds worlds/lab 2min '{at: 5s, fault: {link: pve1/lan, down: true, for: 90s}}' 'dns.state == running, dns.restarts == 0' vms.dns.ha=ignored
holds worlds/lab 2min '{at: 5s, fault: {machine: pve1, freeze: true, for: 90s}}' 'dns.state != running' vms.dns.ha=ignored

# ---- a recovery on a node that cannot run the guest ----
holds worlds/lab 4min "$crash" 'db.group == failed, db.state != running, web.state == running' vms.db.migration=none
says 'devices'
holds worlds/lab 4min "$crash" 'db.state == running' vms.db.migration=none 'vms.db.devices-on=[pve1, pve2, pve3]'

busy='vms.other={cluster: lab, node: pve3, memory: 4MiB}'
source_dies='{at: 5s, fault: {machine: pve2, crash: true}}'
holds worlds/zfs 4min "$source_dies" 'db.group == failed, db.owner == pve1, db.state != running' 'clusters.lab.ha.rules=[]' "$busy"
says 'no copy of its disks'
holds worlds/zfs 5min "$source_dies, {at: 4min, fail-over: {vm: db, to: pve3}}, {at: 250s, power: {machine: db, do: power-on}}" \
    'db.node == pve3, db.state == running' 'clusters.lab.ha.rules=[]' "$busy"
holds worlds/zfs 4min "$source_dies" 'db.node == pve3, db.state == running' "$busy"

# ---- lost storage ----
cat >"$scratch/storage.yaml" <<END
extends: $root/scenarios/proxmox/storage-is-lost.yaml
file-servers:
  nas: {portals: [storage], disks: [1GiB], shares: {smb: {size: 256MiB, protocol: smb}}}
sans:
  array: {luns: {volume: 1GiB}}
clusters:
  lab: {volumes: {shared: {lun: array/volume}}}
vms:
  on-share: {cluster: lab, node: pve3, memory: 4MiB, disks: [{size: 4MiB, place: nas/smb}], guest: {io: [{rate: 1/s, writes: 100%}]}}
  on-volume: {cluster: lab, node: pve3, memory: 4MiB, disks: [{size: 4MiB, place: lab/shared}], guest: {io: [{rate: 1/s, writes: 100%}]}}
timeline:
  - {at: 10s, fault: {link: pve3/storage, down: true, for: 4min}}
end: {at: 6min}
expect:
  - each(vms/*.node == pve3) and each(vms/*.restarts == 0) and each(vms/*.away == 0s)
  - on-share.io.failed > 0 and on-volume.io.failed > 0
END
expect_exit 0 "$orrery" run "$scratch/storage.yaml"
for key in share-pause-limit volumes.shared.pause-limit; do
    expect_exit 2 "$orrery" check "$scratch/storage.yaml" --set "clusters.lab.$key=10s"
    says 'a guest runs on without its storage'
done

# ---- every start that fails is counted ----
holds storage-is-lost 8min "{at: 5s, fault: {switch: storage, crash: true, for: 6min}}, $crash" 'db.group == failed, db.state != running'

# ---- a shutdown waits for a resource that cannot migrate ----
shut='{at: 10s, shut-down: {machine: pve3}, as: stop}'
tied=(clusters.lab.ha.shutdown-policy=migrate 'clusters.lab.ha.rules=[{resources: db, nodes: {pve3: 1}, strict: true}]')
holds worlds/lab 20min "$shut" 'pve3.state == running, db.state == running, db.node == pve3, web.node != pve3' "${tied[@]}" 'accept=[failed-order/stop]'
says 'had to wait for db'
holds worlds/lab 5min "$shut, {at: 3min, power: {machine: db, do: power-off}}" 'pve3.state != running, stop.end > 3min' "${tied[@]}"
holds worlds/lab 1h "$shut, {at: 1min, checkup: {}}" 'pve3.state == running' "${tied[@]}" 'accept=[failed-order/stop]'

# ---- the lock of a backup, which holds db until 20 s ----
holds backup-job 1min '{at: 5s, move-vm: db, as: move}' 'move.cause == busy, db.node == pve3'
says 'a backup job has locked the VM'
holds backup-job 1min '{at: 5s, live-migrate: {vm: db, to: pve2}, as: move}' 'move.outcome != succeeded, db.node == pve3'
holds backup-job 1min '{at: 21s, move-vm: db, as: move}' 'move.outcome == succeeded'
holds backup-job 1min '{at: 5s, drain: pve3, as: empty}' 'empty.outcome == failed, db.node == pve3' vms.db.ha=ignored clusters.lab.bulk-migrate=true
