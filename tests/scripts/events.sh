#!/usr/bin/env bash
# `orrery run --events`: the rows add up, name the real causes, and change nothing.
. "${0%/*}/../lib/tools/script-test.sh"

cat >"$scratch/host.yaml" <<END
nodes: {node1: {memory: 8GiB, cores: 8}}
vms: {vm1..vm6: {node: node1, memory: 64MiB, vcpus: 2, guest: {load: 10%}}}
end: {at: 10s}
END
turns() { # [OPTION...]: the events of turns on cores
    "$orrery" run "$scratch/host.yaml" "$@" --json "$scratch/plain.json" --quiet
    "$orrery" run "$scratch/host.yaml" "$@" --json "$scratch/counted.json" --quiet --events 2>"$scratch/table"
    cmp -s "$scratch/plain.json" "$scratch/counted.json" || fail "--events changes the results"
    awk 'NR == 1 { ran = $2 } NR > 1 { sum += $1 } END { exit ran == 0 || sum != ran }' "$scratch/table" ||
        fail "the rows do not add up: $(head -n 1 "$scratch/table")"
    turns=$(awk '/turns on cores/ { n = $1 } END { print n + 0 }' "$scratch/table")
}
turns
((turns < 100)) || fail "$turns turns on a host with room"
turns --set nodes.node1.cores=2
((turns >= 12000)) || fail "only $turns turns of 12 vCPUs in 1,000 periods on a crowded host"
