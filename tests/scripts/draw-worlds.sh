#!/usr/bin/env bash
# Worlds that nobody has chosen pass without faults, and a few of them with faults, too.
. "${0%/*}/../lib/tools/script-test.sh"

draw() { # FOLDER COUNT
    expect_exit 0 "$PYTHON" scripts/draw-worlds.py "$scratch/$1" --count "$2" --orrery "$orrery"
}

draw many 100
draw few 4
worlds=("$scratch"/many/*.yaml)
((${#worlds[@]} >= 75)) || fail "the loader accepts only ${#worlds[@]} of 100 worlds"
for world in "$scratch"/few/*.yaml; do
    cmp -s "$world" "$scratch/many/${world##*/}" || fail "${world##*/} does not depend on its seed alone"
done

# A ledger that never came to write leaves its expectation unknown.
"$orrery" test "$scratch/many" >"$scratch/out" 2>/dev/null
grep -Eq '^(7[0-9]|[89][0-9]) passed, 0 failed(, [0-9] unknown)?  ' "$scratch/out" || fail "$(grep -Ev '^PASS|^ |^$' "$scratch/out" | tail -n 5)"
expect_exit 0 "$orrery" fuzz "$scratch/few" --runs 10 --no-shrink --artifacts "$scratch/findings"
