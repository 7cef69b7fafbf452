#!/usr/bin/env bash
# orrery fuzz finds nothing in any shipped world, with a fixed seed and faults that may stop all nodes.
#
# usage: scripts/fuzz-worlds.sh [WORLD...]      default: all of scenarios/fuzz, and the template
#
# tests/data/fuzz-plans.txt says how many plans a world gets. With ORRERY_TEST_LONG=1 each gets at least 200.
# Findings stay in build/findings. Ends with a line "N passed, N failed".
set -u
cd "${BASH_SOURCE[0]%/*}/.." || exit 2
build=${B:-build}
table=tests/data/fuzz-plans.txt
passed=0 failed=0
[[ $# -gt 0 ]] || set -- scenarios/fuzz/*.yaml scenarios/templates/fuzz.yaml

for world; do
    plans=$(awk -v world="$world" '$2 == world { print $1 }' "$table")
    if [[ -z $plans ]]; then
        echo "FAIL $world: $table has no line for it"
        failed=$((failed + 1))
        continue
    fi
    [[ -z ${ORRERY_TEST_LONG:-} ]] || plans=$((plans > 200 ? plans : 200))
    if said=$("$build/orrery" fuzz "$world" --seed 1 --runs "$plans" --breed --max-down all --artifacts "$build/findings" 2>&1 </dev/null); then
        passed=$((passed + 1))
    else
        echo "FAIL $world: status $?"
        echo "$said" | head -n 20
        failed=$((failed + 1))
    fi
done
echo "$passed passed, $failed failed"
[[ $failed -eq 0 ]]
