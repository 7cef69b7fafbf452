#!/usr/bin/env bash
# libiscsi's test suite against orrery serve san, over two ways to one LUN. What does not pass is a test that docs/internals/conformance.md names, with the reason.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
type -P iscsi-test-cu >/dev/null || skip "needs iscsi-test-cu (Debian: libiscsi-bin)"
. tests/lib/tools/san-server.sh
san_start --lun "$scratch/disk,size=256MiB" --lun "$scratch/read-only,size=1MiB,ro" --lun "$scratch/small-blocks,size=256MiB,physical=512B"

suite() { # LUN OUT [OPTION...]
    local lun=$1 out=$2
    shift 2
    "$PYTHON" tests/lib/tools/iscsi-suite.py -t 600 -o "$out" "$@" "iscsi://$san/$san_name/$lun" "iscsi://$san_second/$san_name/$lun" ||
        fail "the suite did not run"
}
suite 0 "$scratch/all"
suite 1 "$scratch/read-only.tsv" -f '^ReadOnly'
suite 2 "$scratch/small-blocks.tsv" -f '^GetLBAStatus'

# "| ReadOnly.* |" of the table names a whole family.
mapfile -t named < <(sed -nE '/^\| test \| why \|/,$s/^\| ([^|]*) \|.*/\1/p' docs/internals/conformance.md | sed 's/, /\n/g')
while IFS=$'\t' read -r how _ name _ why; do
    for pattern in "${named[@]}"; do
        # shellcheck disable=SC2053 # a pattern
        [[ $name != $pattern ]] || continue 2
    done
    fail "$name: $how $why"
done < <(grep -v -e '^PASS' -e '^#' "$scratch/all")
[[ $(grep -c '^PASS' "$scratch/all") -ge 190 ]] || fail "only $(grep -c '^PASS' "$scratch/all") tests pass"
grep -hv -e '^PASS' -e '^#' "$scratch/read-only.tsv" "$scratch/small-blocks.tsv" | while IFS=$'\t' read -r how _ name _ why; do
    fail "$name on a LUN of its own: $how $why"
done

san_stop
[[ $san_code -eq 143 ]] || fail "the server ends with $san_code: $(tail -n 3 "$san_said" | tr '\n' '|')"
