#!/usr/bin/env bash
# Runs the scenarios of scenarios/regress and tests/regress, each of which once showed a bug.
. "${0%/*}/../lib/tools/script-test.sh"

expect_exit 0 "$PYTHON" -B scripts/check-regressions.py --orrery "$orrery"

for time in 2s 4s 5280ms; do
    expect_exit 0 "$orrery" run scenarios/regress/power-off-during-quick-hand-over.yaml --cell "time=$time"
    expect_said 'without effect'
done

for delay in 100ms 3s; do
    expect_exit 0 "$orrery" run scenarios/regress/power-off-while-source-restores.yaml --cell "delay=$delay"
    expect_said 'without effect'
done

expect_exit 0 "$orrery" run scenarios/regress/power-off-while-source-is-down.yaml
expect_said 'without effect'

expect_exit 0 "$orrery" run scenarios/regress/source-crashes-after-it-freed-a-crashed-vm.yaml
expect_said 'without effect: the VM is being'

expect_exit 0 "$orrery" run scenarios/regress/saved-without-memory.yaml --cell then=nothing
expect_said 'without effect: not enough memory'

expect_exit 0 "$orrery" run scenarios/regress/reversed-replication-to-lacking-disk.yaml --cell then=tracked
expect_said 'lost the writes to disk 2, which the new site lacks'

expect_exit 0 "$orrery" run scenarios/regress/switched-off-in-stop-copy.yaml
expect_said 'because it was switched off meanwhile'

expect_exit 0 "$orrery" run scenarios/regress/paused-replica-is-turned-off.yaml
expect_said 'db was switched off at 8.000 s'

expect_exit 0 "$orrery" run scenarios/regress/vm-arrives-during-drain.yaml
expect_said 'left on node3: db, which was still on its way there'

expect_exit 0 "$orrery" run scenarios/regress/drain-of-a-hung-node.yaml
expect_said 'node2 was not fully drained'
! grep -q 'longest downtime' "$scratch/out" || fail "the drain is charged with the failover"

expect_exit 0 "$orrery" run scenarios/regress/next-order-meets-remains-at-the-target.yaml
! tr -s ' \n' ' ' <"$scratch/out" | grep -q 'stayed on node2' || fail "db never ran on node2"

expect_exit 0 "$orrery" run scenarios/regress/freeze-outlives-a-crash.yaml
expect_said 'at 1.000 s for 1.00 s'

# The report tells the state of a VM at a refused migration from its state at the end, also on the migration's target.
cat >"$scratch/office.yaml" <<'END'
networks: {storage: {rate: 1Gbit/s, delay: 10ms}}
sans: {array: {portals: [storage], disks: [1GiB], luns: {vms: {size: 64MiB, shared: true}}}}
nodes: {node1..node3: {memory: 64MiB, nics: [storage]}}
clusters: {office: {nodes: node*, witness: none}}
vms: {db1..db3: {cluster: office, memory: 256KiB, disks: [{size: 1MiB, place: array/vms}]}}
end: {at: 20s}
END
for target in node3 node2; do
    expect_exit 0 "$orrery" run "$scratch/office.yaml" --set "timeline=[
        {at: 5s, live-migrate: {vm: db2, to: node1}}, {at: 7s, power: {machine: db2, do: power-off}},
        {at: 8s, live-migrate: {vm: db2, to: $target}, outcome: refused},
        {at: 9s, fail-over: {vm: db2, to: node2}},
        {at: 12s, power: {machine: db2, do: power-on}}]" --verbose
    tr -s ' \n' ' ' <"$scratch/out" | grep -q "did not move to $target: refused: the VM was not running; it started later, and runs on node2" ||
        fail "the refusal of a migration to $target is not told"
done

# Whichever node of a quick migration is down, a VM that was said to be switched off stays off.
told=0
for step in save disks restore; do
    for node in node1 node2; do
        for delay in 1ms 1s 2100ms 4s; do
            "$orrery" run scenarios/regress/power-off-while-source-is-down.yaml --set 'expect=[]' --set end.at=30s \
                --set "timeline.crash.when=move.step == $step" --set "timeline.crash.fault.machine=$node" \
                --set "timeline.stop.delay=$delay" --set timeline.stop.outcome=any --set timeline.move.outcome=any \
                --json "$scratch/run.json" >"$scratch/out" 2>&1 || fail "$step, $node, $delay: status $?"
            if ! tr -s ' \n' ' ' <"$scratch/out" | grep -q 'without effect'; then
                told=$((told + 1))
                ! grep -q '"db.state": "running"' "$scratch/run.json" || fail "$step, $node, $delay: db runs after its power-off"
            fi
        done
    done
done
((told > 0)) || fail "no power-off took effect"

# A VM that is switched off after it went down with its host is no harm, unless it is switched on again.
crash='{at: 2s, fault: {machine: node2, crash: true}}, {at: 3s, power: {machine: db2, do: power-off}}'
tied=(--set 'vms={db2: {cluster: office, node: node2, memory: 256KiB, failover: {possible-owners: [node2]}}}' --set end.at=10min)
expect_exit 0 "$orrery" run "$scratch/office.yaml" "${tied[@]}" --set "timeline=[$crash]"
expect_exit 1 "$orrery" run "$scratch/office.yaml" "${tied[@]}" \
    --set "timeline=[$crash, {at: 20s, power: {machine: db2, do: power-on}, outcome: any}]"

# A VM does not start if its host has no room for page tables, even at the smallest allowed size.
for size in 1MiB 64GiB; do
    echo "{nodes: {hv: {memory: $size}}, vms: {db: {node: hv, memory: $size}}, end: {at: 1s}}" >"$scratch/full.yaml"
    expect_exit 1 "$orrery" run "$scratch/full.yaml"
    expect_said 'db never ran, because hv had no memory'
done

# The loader accepts a migration to a VM's first node, or to an incompatible processor, only if an
# earlier order moves the VM elsewhere.
check_timeline() { # STATUS ITEMS [OPTION...]
    expect_exit "$1" "$orrery" check scenarios/regress/migration-back-after-force-luns.yaml \
        --set 'expect=[]' --set "timeline=[$2]" "${@:3}"
}
back='{at: 9s, live-migrate: {vm: db, to: h1}}'
for order in 'at: 5s, force-luns: db' 'at: 10s, force-luns: {vm: db, to: h2}'; do
    check_timeline 2 "{$order}, $back"
    expect_said "is on 'h1' already"
done
check_timeline 0 "{when: db.state == lost, force-luns: {vm: db, to: h2}}, $back"
node='memory: 16MiB, nics: [lan], disks: [1GiB]'
nodes="nodes={h1: {$node, cpu: intel/haswell}, h2..h3: {$node, cpu: intel/nehalem}}"
onward='{at: 9s, live-migrate: {vm: db, to: h3}}'
check_timeline 2 "$onward" --set "$nodes"
expect_said "cannot run on 'h3'"
check_timeline 0 "{at: 5s, force-luns: {vm: db, to: h2}}, $onward" --set "$nodes"
check_timeline 0 "{at: 5s, fail-over: {vm: db, how: planned}}, $back" --set "$nodes" --set 'vms.db.replica={to: h2}'

# A search adds no disk that its volume cannot hold, because such a plan would get no verdict.
expect_exit 0 "$orrery" fuzz tests/search/plans/small-volume.yaml --seed 1 --runs 10 --artifacts "$scratch/findings"
! grep -q 'no verdict' "$scratch/out" || fail "a plan could not be run"
