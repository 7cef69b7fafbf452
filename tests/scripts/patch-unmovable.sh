#!/usr/bin/env bash
# Tests that a patch shuts down only the VMs that cannot move, and that they run again whatever crashes.
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" || exit 1

cat >world.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {n1: {memory: 32MiB, nics: [lan]}, n2: {memory: 32MiB, nics: [lan]}, n3: {memory: 32MiB, nics: [lan]}}
clusters: {c: {nodes: n*, version: $version}}
vms:
  gpu: {cluster: c, node: n2, memory: 256KiB, migration: none, failover: {boot-time: 3s}}
  web: {cluster: c, node: n2, memory: 256KiB}
  lone: {node: n2, memory: 256KiB, stop-action: shut-down, failover: {boot-time: 2s}}
  idle: {node: n2, memory: 256KiB, running: false}
timeline: [{at: 5s, patch: {cluster: c, nodes: [n2], reboot: $reboot, rejoin: 5min, unmovable: shut-down}, as: it}]
vary: {version: [2012, 2022, proxmox], reboot: [10s]}
end: {when: it.end, at-most: 1h}
expect: [gpu.state == running and web.state == running and idle.state != running]
END

holds() { # CONDITION LINE...
    printf '%s\n' 'extends: world.yaml' "expect: ['$1']" "${@:2}" >case.yaml
    expect_exit 0 "$orrery" test case.yaml --jobs 1
}

restarted='it.outcome == succeeded and gpu.node == n2 and gpu.restarts == 1 and web.restarts == 0'
blocked='it.outcome == failed and gpu.restarts + web.restarts == 0'
holds "$restarted and lone.state == running and gpu.away < it.duration" 'vary: {reboot: [10s, 20min]}'
holds 'lone.away > 60s and lone.state == running' 'vary: {version: [2022]}' 'vms: {lone: {failover: {boot-time: 1min}}}' \
    'end: {when: lone.restarts == 1, at-most: 5min}' 'accept: [failed-order/it]'
holds "$restarted" 'vary: {version: [2022]}' 'vms: {gpu: {migration: live, failover: {possible-owners: [n2], priority: no-auto-start}}}'
holds "$restarted" 'vms: {gpu: {migration: live, memory: 64MiB}}' 'nodes: {n2: {memory: 128MiB}, n*: {overcommit: false}}'
holds "$restarted and lone.state != running" 'timeline: [{at: 2s, power: {machine: lone, do: power-off}}]'
holds "$blocked" 'timeline: [{at: 3s, pause-node: n2}]'
holds 'it.outcome == failed and gpu.node != n2' 'vary: {version: [2022]}' 'end: {then: 20min}' \
    'timeline: [{at: 12s, fault: {link: n2/lan, down: true}}]'

# shellcheck disable=SC2016 # these are parameters of the scenario
for moment in 'at: 5.05s' 'when: gpu.state != running' 'at: 10s' 'when: n2.state == running and gpu.away > 5s' \
    'when: not n2.paused and gpu.away > 5s, delay: 1s'; do
    holds 'not n2.paused' 'vary: {victim: [n1, n2, n*]}' 'end: {when: checked.end}' 'timeline:' \
        "  - {$moment, fault: {machine: \$victim, crash: true, for: 4s}}" '  - {when: it.end, delay: 10s, checkup: {}, as: checked}'
done
