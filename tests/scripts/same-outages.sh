#!/usr/bin/env bash
# Report, JSON and HTML have the same outages in the shipped scenarios of clusters; all of these with ORRERY_TEST_LONG.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

files=(scenarios/cluster/{host-crashes,host-cut-off,power-cut}.yaml)
[[ -z ${ORRERY_TEST_LONG:-} ]] || mapfile -t files < <(grep -L '^vary:\|^sweep:' scenarios/cluster/*.yaml)
compared=0
for file in "${files[@]}"; do
    rm -f "$scratch"/{json,html}
    "$orrery" run "$file" --verbose --json "$scratch/json" --html "$scratch/html" >"$scratch/text" 2>&1
    said=$("$PYTHON" tests/lib/tools/same_outages.py "$scratch"/{json,text,html} 2>&1)
    if [[ $said =~ ^[0-9]+$ ]]; then
        compared=$((compared + said))
    else
        fail "$file: $(head -n 3 <<<"$said" | tr '\n' '|')"
    fi
done
((compared >= 5)) || fail "only $compared outages were compared"
