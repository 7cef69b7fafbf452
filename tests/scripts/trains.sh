#!/usr/bin/env bash
# Tests that a run with frame trains (nic/trains.h) and coasting guests (vm/guest/guest.h) has the
# same results and hash as with --frame-by-frame.
. "${0%/*}/../lib/tools/script-test.sh"

compare() { # FILE [OPTION...]
    local fast=0 slow=0
    "$orrery" run "$@" --json "$scratch/fast.json" >"$scratch/out" 2>&1 || fast=$?
    "$orrery" run "$@" --json "$scratch/slow.json" --frame-by-frame >/dev/null 2>&1 || slow=$?
    if [[ $fast -ne $slow ]] || ! grep -qs run_hash "$scratch/fast.json"; then
        fail "$*: exit $fast with trains, $slow without: $(head -n 2 "$scratch/out")"
    elif ! cmp -s "$scratch/fast.json" "$scratch/slow.json"; then
        fail "$*: $(diff "$scratch/fast.json" "$scratch/slow.json" | head -n 4 | tr '\n' '|')"
    fi
    rm -f "$scratch"/*.json
}

# Succeeds if a scenario, or one that it extends, has images.
has_images() { # FILE
    local base
    grep -q '^images:' "$1" && return 0
    base=$(awk '$1 == "extends:" { print $2 }' "$1" | tr -d "\"'")
    [[ -n $base ]] && has_images "${1%/*}/$base"
}

randoms=40 plans=2
shipped=(scenarios/bench/tcp-1g-ppp.yaml scenarios/replica/branch-office.yaml scenarios/templates/cluster.yaml
    scenarios/regress/only-current-copy-is-down.yaml)
if is_long 'all shipped scenarios'; then
    randoms=2000 plans=100
    shipped=()
    while read -r file; do
        has_images "$file" || shipped+=("$file")
    done < <(find scenarios -name '*.yaml' | grep -vE '/(bench|profiles|guests|software)/' | sort)
fi

"$PYTHON" tests/lib/tools/random_transfers.py "$scratch" 1 $randoms || fail "no random scenarios"
"$PYTHON" tests/lib/tools/random_guests.py "$scratch" 1 $randoms || fail "no random guests"
"$PYTHON" tests/lib/tools/random_routes.py "$scratch" 1 $((randoms / 2)) || fail "no random routes"
for file in "${shipped[@]}" "$scratch"/{transfers,routes}-*.yaml "$scratch"/guests-*.yaml; do
    compare "$file"
done

# In a scaled run, frames of storage and of the cluster pass the trains of their links.
for world in clinic-rush shop-drive; do
    compare tests/data/scale/$world.yaml --scale 128
done

# Short segments of several migrations overflow the scheduler's queue while they have trains.
compare scenarios/college/college-patch-night.yaml --scale 16

# The time limit may come just after a step of the reader that a train has computed.
cat >"$scratch/cut.yaml" <<END
networks: {lan: {rate: 1Gbit/s, delay: 0us, mtu: 9000B, kind: cable, qos: {migration: {maximum: 100Mbit/s}}}}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
vms: {vm: {node: node1, memory: 16MiB}}
timeline: [{at: 0s, live-migrate: {vm: vm, to: node2}}]
END
for ms in {600..607}; do
    compare "$scratch/cut.yaml" --until "${ms}ms"
done

for world in migration replica; do
    for plan in $(seq $plans); do
        "$orrery" fuzz scenarios/fuzz/$world.yaml --plan "$plan" >"$scratch/$world-$plan.yaml"
        compare "$scratch/$world-$plan.yaml"
    done
done

# A recording samples the queues while trains run, and shows the same values.
for file in "$scratch"/transfers-[1-6].yaml; do
    "$orrery" run "$file" --record "$scratch/fast.orr" >/dev/null
    "$orrery" run "$file" --record "$scratch/slow.orr" --frame-by-frame >/dev/null
    for way in fast slow; do
        expect_exit 0 "$orrery" export "$scratch/$way.orr" --jsonl "$scratch/$way.jsonl"
    done
    cmp -s "$scratch/fast.jsonl" "$scratch/slow.jsonl" || fail "${file##*/}: the recordings differ"
done
