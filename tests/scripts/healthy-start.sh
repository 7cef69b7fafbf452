#!/usr/bin/env bash
# Tests that a world without faults and orders reports no harm at any scale, because its VMs start
# with their disks open.
. "${0%/*}/../lib/tools/script-test.sh"

is_quiet() { # FILE --scale N
    "$orrery" run "$@" --set 'timeline=[]' --set 'expect=[]' --set 'end={at: 8s}' >"$scratch/out" 2>/dev/null
    (($? != 2)) || return 0 # it cannot be scaled so far
    runs=$((runs + 1))
    grep -q '^PASS' "$scratch/out" || fail "$*: $(head -n 3 "$scratch/out")"
    sed -i '/^$/q' "$scratch/out"
    # Allow a stall of under 2 s in a scaled run if the exact run stalls for more than 400 ms. Slow
    # disks do that, and a scaled run cannot tell the two apart.
    if [[ $3 != 1 ]] && grep -q 'no disk for 1\...\? s' "$scratch/out" &&
        "$orrery" run "$1" --set 'timeline=[]' --set 'expect=[max(vms/*.io.longest-stall) > 400ms]' --set 'end={at: 8s}' &>/dev/null; then
        sed -i '/no disk for 1\./d' "$scratch/out"
    fi
    ! grep -E 'no disk|stalled|paused|down|redirected' "$scratch/out" || fail "$* reports harm"
}

runs=0 count=12
! is_full_size || count=212
expect_exit 0 "$PYTHON" scripts/draw-worlds.py "$scratch/worlds" --count $count --orrery "$orrery"
for world in "$scratch"/worlds/*.yaml; do
    # Enlarge the VMs so that they can be scaled, and the storage so that their state files fit.
    sed -Ei 's/(memory|minimum|maximum): ([0-9]+)MiB/\1: \2GiB/g; s/(memory|minimum|maximum): ([0-9]+)KiB/\1: \2MiB/g' "$world"
    sed -Ei 's/(one|two): 1GiB/\1: 16GiB/g; s/size: 8GiB/size: 64GiB/g; s/size: 1GiB, mirror/size: 16GiB, mirror/g' "$world"
    for scale in 1 4 16; do
        is_quiet "$world" --scale "$scale"
    done
done
((runs >= 20)) || fail "only $runs drawn worlds have run"

runs=0
for scale in 8 64; do
    is_quiet tests/testbed/many-disks.yaml --scale "$scale"
done
((runs == 2)) || fail "the large cluster has not run"

# A fault at time 0 does not count as part of opening the disks, so it stalls the guests.
# No figure of a scaled run with a fault is trusted, but this one has to be right.
expect_exit 0 "$orrery" run tests/testbed/many-disks.yaml --scale 64 \
    --set 'timeline=[{at: 0s, fault: {disk: array/disk1, stuck: true, for: 2s}}]' \
    --set 'expect=[min(web*.io.longest-stall) > 1500ms]' --set 'accept=[doubtful-estimate]'
