#!/usr/bin/env bash
# Tests the stopping rules and time-outs of migrations, also with changing guests, and that reports
# name the true bottleneck.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

expect_exit 0 "$orrery" test tests/cluster/migration/cases

# Runs the base scenario with these lines added. The report is left as one line.
run() {
    printf '%s\n' "extends: $root/tests/cluster/migration/base.yaml" "$@" >"$scratch/case.yaml"
    "$orrery" run "$scratch/case.yaml" --json "$scratch/json" 2>&1 | tr -s '\n ' ' ' >"$scratch/out"
}

holds() { # JQ CONDITION
    jq -e "def near(\$x): . > \$x * 0.85 and . < \$x * 1.15; $1" "$scratch/json" >/dev/null ||
        fail "not true: $1 ($(cat "$scratch/out"))"
}

hot='vms: {vm: {guest: {writers: [{pages: 8MiB, touch: 20000/s}]}}}'
prediction_holds='.rounds[-2].pause_if_stopped_ns / .rounds[-1].took_ns | near(1)'

run 'timeline: [{at: 0s, tcp-bulk: {from: node1, to: c1..c2, bytes: 1GB}, as: b1..b2}]'
expect_said 'Other traffic (b1, b2) took'
expect_said 'other traffic on'
holds '.migrations[0].limit == "traffic"'

run 'timeline: [{at: 0s, tcp-bulk: {from: c1, to: node2, bytes: 1GB}, as: inbound},
                {at: 0s, tcp-bulk: {from: node2, to: c2, bytes: 1MB}, as: outbound}]'
expect_said 'Other traffic (inbound) took'
expect_said 'of the link node2/lan'

# The policy predicts the pause from its best round. Other traffic that began later continues in the
# pause, while the VM's own traffic stops.
run "$hot" 'timeline: [{at: 8s, tcp-bulk: {from: node1, to: c1, bytes: 1GB}}]'
holds "$prediction_holds"
expect_said 'it rewrites a working set of 8.00 MiB'
run "$hot" 'timeline: [{at: 0s, request: {from: c1, to: vm, think: 0s, response-size: 1MiB}, as: web}]'
holds "$prediction_holds"
expect_said "The VM's own traffic (web)"

run 'networks: {lan: {qos: {migration: {maximum: 40Mbit/s}}}}'
expect_said 'capped at 40.0 Mbit/s by networks.lan.qos.migration.maximum'
run 'networks: {lan: {qos: {migration: {maximum: 80Mbit/s}}}}' \
    'timeline: [{at: 0s, tcp-bulk: {from: node1, to: c1, bytes: 40MB}}]'
expect_said 'held to their QoS maximum of 80.0 Mbit/s'
run 'networks: {lan: {qos: {migration: 1, vms: 3}}}' \
    'timeline: [{at: 0s, tcp-bulk: {from: vm, to: c1, bytes: 1GB}}]'
expect_said 'networks.lan.qos divide that link'
expect_said 'other traffic on'

run 'networks: {lan: {delay: 10ms}}'
expect_said 'tcp.send-buffer of node1 allows 128 KiB per round trip of 40.0 ms'
holds '.migrations[0].goodput_bps | near(131072 * 8 / 0.04)'
run 'networks: {lan: {delay: 10ms}}' 'nodes: {node1..node2: {tcp: {receive-buffer: 64KiB}}}'
expect_said 'tcp.receive-buffer of node2 allows 64.0 KiB'
for kind in 'rate: 20Mbit/s' 'delay: 20ms'; do
    run "timeline: [{at: 0s, fault: {link: node2/lan, $kind}}]"
    holds '.migrations[0].limit == "fault"'
    run "timeline: [{at: 0s, fault: {link: c1/lan, $kind}}]"
    holds '.migrations[0].limit == "link"'
done

run 'vms: {first: {node: node2, memory: 64MiB}}' \
    'timeline: [{at: 0s, live-migrate: {vm: first, to: node1}}]'
holds '[.migrations[] | select(.why | contains("behind other migrations")).vm] == ["vm"]'
run 'nodes: {node1..node2: {migration: {setup: 5s}}}'
expect_said 'took 5.00 s (migration.setup)'
run "$hot" 'policy: qemu'
expect_said 'vm was throttled by its migration'

run 'policy: {bandwidth: 40Mbit/s}'
expect_said 'capped the rate at 40.0 Mbit/s (policy.bandwidth)'

run 'nodes: {node1..node2: {migration: {spacing: 3s, max-per-pair: 8}}}' \
    'vms: {vm: {memory: 4MiB}, s1..s4: {node: node1, memory: 4MiB}}' \
    'timeline: [{at: 0s, live-migrate: {vm: s1..s4, to: node2}, as: m1..m4}]'
expect_said 'The spacing was the bottleneck'

run 'vms: {hog1..hog4: {node: node2, memory: 4MiB, guest: {load: 100%}}}'
expect_said "of a node's cores"

run 'policy: qemu' 'timeline: [{at: 2s, fault: {link: node2/lan, down: true}}]'
expect_said 'timed out after 30 s'
"$orrery" check "$scratch/case.yaml" --resolved >"$scratch/out"
expect_said 'disk-timeout: 2min'

# A move that did not happen comes first, though an earlier one succeeded.
run 'vms: {late: {node: node2, memory: 4MiB}}' \
    'timeline: [{at: 2s, live-migrate: {vm: late, to: node1, time-limit: 1ms}}]'
expect_said 'UNKNOWN no check failed, but the migration of late failed late did not move'
run 'timeline: [{when: vm.state == lost, live-migrate: {vm: vm, to: node1}, as: back}]'
expect_said 'PASS back (live-migrate) did not begin'

run 'policy: qemu' 'vms: {vm: {guest: {content: {zero: 50%}}}}'
expect_said 'depending on where its zero pages lie'
for place in 'start 200ms 320ms' 'scattered 60ms 200ms' 'end 0ms 20ms'; do
    read -r at least most <<<"$place"
    run 'policy: qemu' "vms: {vm: {memory: 256MiB, guest: {content: {zero: 50%, zero-at: $at}}}}" \
        "expect: [move.downtime > $least and move.downtime < $most, move.bytes-sent == 128MiB +- 5%]"
    expect_said PASS
    ! grep -q 'where its zero pages lie' "$scratch/out" || fail "zero-at: $at leaves nothing open"
done
for place in 'start 0B 1' 'start 40MiB 0' 'end 0B 0' 'end 40MiB 1'; do
    read -r at start said <<<"$place"
    run "vms: {vm: {memory: 64MiB, guest: {content: {zero: 50%, zero-at: $at}, writers: [{start: $start, pages: 8MiB, touch: 100/s}]}}}"
    [[ $(grep -c 'starts among its zero pages and turns up to 8.00 MiB' "$scratch/out") == "$said" ]] ||
        fail "zero pages at the $at, a writer at $start: $(<"$scratch/out")"
done
run 'policy: kubevirt' 'vms: {vm: {guest: {dirty: 65Mbit/s}}}'
expect_said 'and never, depending on which pages are rewritten'

# Runs with a given working set lie within the estimated range, and reach both of its ends.
for policy in hyper-v qemu '{like: kubevirt, threshold-max: 1s, threshold-every: 2s}'; do
    times=()
    for set in 8MiB 9MiB 12MiB 16MiB 32MiB 64MiB; do
        run "policy: $policy" "vms: {vm: {guest: {dirty: {rate: 8MiB/s, working-set: $set}}}}"
        times+=("$(jq '[.rounds[].took_ns] | add' "$scratch/json"),")
    done
    holds '.ranges == null'
    run "policy: $policy" 'vms: {vm: {guest: {dirty: 8MiB/s}}}'
    holds ".ranges[0].least_time_ns | near([${times[*]} empty] | min)"
    holds ".ranges[0].most_time_ns | near([${times[*]} empty] | max)"
done

# Neighbours that are both switched off each give their own reason.
sed '/^expect/d; /machine: db2, do: power-off/{p; s/db2/bystander/}' \
    "$root/scenarios/regress/a-vm-is-switched-off-while-it-waits-for-its-neighbour.yaml" >"$scratch/both.yaml"
"$orrery" run "$scratch/both.yaml" | tr -s ' \n' ' ' >"$scratch/out"
for vm in db2 bystander; do
    expect_said "$vm did not move node1 -> node2: the VM was switched off"
done
