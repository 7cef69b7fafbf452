#!/usr/bin/env bash
# Measures how soon `orrery fuzz` finds the planted bugs in the general worlds of scenarios/fuzz, and
# whether other seeds alone find them. Prints a row for each: plant, world, whether 20 seeds find it,
# the first plan that does (0: it needs no fault), the faults that are left after shrinking, and the
# oracle that fails.
#
# usage: make planted && [RUNS=5000] [WORLD=NAME] [OPTIONS=--breed] scripts/fuzz-plants.sh [PLANT...]
#
# A failure counts only if its minimal scenario passes without the plant, and has at most three faults,
# the world's own included. After any other the search goes on with the next seed; all plans count.
#
# The fuzzer runs with --max-down all and, for most bugs, --recovery 15s. The dangerous fault families
# `force` and `corruption` are enabled only for bugs whose own scenario needs such a fault.
set -u
cd "${BASH_SOURCE[0]%/*}/.." || exit 2
orrery=${B:-build}/planted/orrery
scratch=$(mktemp -d) || exit 2
trap 'rm -rf "$scratch"' EXIT

# Prints the world that runs the code with a planted bug, chosen by the bug's name and scenario.
world_for() { # PLANT SCENARIO
    case "$1 $2" in
    job_*) echo proxmox-replication ;;
    ha_*) echo proxmox ;;
    *snapshots/replicated*) echo replica-disks ;;
    *replica-moves* | replica_outlives*) echo everything ;;
    *replica*) echo replica ;;
    ext4_*flush*) echo local-snapshots ;; # on an array, all metadata is written with FUA
    ext4_*suite) echo fragments ;;
    ext4_*) echo files ;;
    joining_* | fenced_write*) echo multipath ;;
    *failover-race*) echo busy-cluster ;;
    boots_*) echo cluster-disks ;;
    *cases/chain-* | pause_left*) echo repository ;;
    any_vm_*) echo busy-volume ;;
    *cases/files* | *backup*) echo volumes ;;
    *volume* | *' suite') echo busy-volume ;;
    */disks.yaml) echo local ;;
    *cluster-* | *failover-*) echo cluster ;;
    post_copy_*) echo post-copy ;;
    */streams.yaml) echo streams ;;
    *machine*) echo pc ;;
    *disk-changes*) echo disks ;;
    *clones*) echo clones ;;
    *snapshots*) echo snapshots ;;
    *memory/*) echo memory ;;
    *) grep -q disks: "$2" && echo san || echo migration ;;
    esac
}

# Prints the fuzzer's options for a planted bug. The recovery time is shortened unless the oracles
# need it, and fault families that are off by default are added where the bug needs them.
options_for() { # SCENARIO ORACLES
    [[ $1 == *replica* || $2 =~ liveness|leaks|recovery|one-view|answers ]] || printf -- '--recovery 15s '
    [[ $2 != *digests* ]] || printf -- '--faults default,corruption '
    ! grep -qsE 'force-resume|delete-file.*vhd' "$1" || printf -- '--faults default,force '
}

search() { # PLANT WORLD
    local plan faults oracle file seed=1 spent=0 runs=${RUNS:-5000}
    while
        ORRERY_PLANT=$1 "$orrery" fuzz "$2" --seed $seed --runs $((runs - spent)) --max-down all --oracles-only \
            --fail-fast --artifacts "${ARTIFACTS:-$scratch}/$1" \
            --json "$scratch/result.json" "${options[@]}" >/dev/null
        (($? != 2)) || exit 2
        read -r plan faults oracle file < <(jq -r '.scenarios[0].findings[] |
            (.message | capture("^oracle (?<name>[^:]+)").name // "assertion") as $oracle |
            "\(.plan) \(.faults) \($oracle) \(.file)"' "$scratch/result.json")
    do
        faults=$((faults + $(grep 'fault:' "$file" | grep -vc 'as: fuzz')))
        "$orrery" run "$file" --quiet >/dev/null 2>&1
        if (($? != 0 && $? != 4)); then
            echo "$file fails without the plant too: $(head -n 1 "$file")" >&2
        elif ((faults <= 3)); then
            echo "$((spent + plan))$( ((seed == 1)) || echo " ($seed seeds)") | $faults | $oracle"
            return
        fi
        spent=$((spent + plan)) seed=$((seed + 1))
        ((plan > 0 && spent < runs)) || break
    done
    echo 'not found | |'
}

while read -r plant scenario oracles _; do
    [[ -n $plant && ($# -eq 0 || " $* " == *" $plant "*) ]] || continue
    world=${WORLD:-$(world_for "$plant" "$scenario")}
    read -ra options <<<"$(options_for "$scenario" "$oracles") ${OPTIONS---breed}"
    seeds=no
    ORRERY_PLANT=$plant "$orrery" test "scenarios/fuzz/$world.yaml" --jobs 1 --seeds "1..${SEEDS:-20}" >/dev/null || seeds=yes
    result=$(search "$plant" "scenarios/fuzz/$world.yaml") || exit 2
    echo "| \`$plant\` | $world | $seeds | $result |"
done < <(awk '!/^#/ && !seen[$1]++' tests/data/plants.txt)
