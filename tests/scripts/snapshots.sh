#!/usr/bin/env bash
# Tests snapshots: the shipped scenarios, single cases, and faults and migrations at every step.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"

expect_exit 0 "$orrery" test scenarios/snapshots tests/cluster/snapshots/cases tests/cluster/snapshots/backups
expect_exit 0 "$orrery" run tests/cluster/snapshots/backups/blocks-moves.yaml --cell order=drain
expect_said "db could not leave node1"
meet() { # ITEMS OPTION...
    "$orrery" run tests/cluster/snapshots/backed-up.yaml --verbose --set 'end={at: 30s}' "${@:2}" \
        --set "timeline=[{at: 2s, backup: {vms: db, rate: 8Mbit/s}, as: night}, $1]"
}
expect_exit 0 meet '{at: 4s, patch: {cluster: office, nodes: [node1], procedure: windows}, outcome: failed}'
expect_said 'gave up on that node; the backup went on'
expect_said 'with no delay between them (an assumption)'
# The patch outlasts the backup on node1, and fails for another node.
expect_exit 0 meet '{at: 4s, patch: {cluster: office, nodes: [node1, node2], retries: 3, reboot: 1s}, outcome: failed}' \
    --set 'vms.big={cluster: office, node: node1, memory: 32MiB, failover: {priority: low}}' \
    --set 'vms.tied={cluster: office, node: node2, memory: 1MiB, migration: none}' --set networks.lan=25Mbit/s
expect_said 'was held up; the backup went on'
expect_exit 0 meet '{at: 4s, fail-over: {vm: db, to: node2}}' --set 'expect=[night.outcome == failed]'
expect_said 'the VM left its node during the backup'
expect_exit 0 meet '{at: 4s, drain: node1}' --set vms.db.running=false --set 'expect=[night.outcome == failed]'
expect_said 'the VM left its node during the backup'
expect_exit 0 meet '{at: 1s, snapshot: db}, {at: 20s, restore: {vm: db, from: night}}'
expect_said 'and so are its snapshots'
expect_exit 2 meet '{at: 1s, snapshot: {vm: db, name: (recovery checkpoint)}}'
expect_said 'this name is reserved'
expect_exit 0 "$orrery" run tests/cluster/snapshots/backups/left-checkpoint.yaml
expect_said "db still has the recovery checkpoint"
expect_exit 0 "$orrery" run tests/cluster/layouts/nodes.yaml --set 'timeline=[{at: 0s, every: 50ms, times: 52, snapshot: {vm: db, memory: false}}]' \
    --set 'expect=[snapshot1-50.outcome == succeeded, snapshot1-51.outcome == refused, snapshot1-52.outcome == refused]'
expect_said "snapshot 'snapshot1-51' of db, ordered at 2.500 s, was refused"
if is_full_size; then
    expect_exit 0 "$orrery" test tests/cluster/snapshots/sweeps
else
    for cell in place=volume,fault=crash,record=steps place=lun,fault=array,record=blocks place=lun,fault=cut,record=blocks; do
        expect_exit 0 "$orrery" run tests/cluster/snapshots/sweeps/faults.yaml --cell "$cell"
    done
    expect_exit 0 "$orrery" run tests/cluster/snapshots/sweeps/migrations.yaml --cell place=volume,record=steps,method=live
    expect_exit 0 "$orrery" run tests/cluster/snapshots/sweeps/replicated.yaml --cell fault=office,record=snapshots
fi
