#!/usr/bin/env bash
# Tests that links and anchors of all pages resolve, pages that the code names exist, and no command
# is hidden.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"

printf '%s\n' '## vms.NAME' '[a](#vmsname) [b](#vms.NAME) [c](gone.md) [d](bad.md#vmsname-1)' >"$scratch/bad.md"
expect_exit 1 "$PYTHON" tests/lib/tools/check-links.py "$scratch/bad.md"
[[ $(awk '{ printf "%s ", $NF }' "$scratch/out") == '#vms.NAME gone.md bad.md#vmsname-1 ' ]] ||
    fail "the checker reports: $(cat "$scratch/out")"

mapfile -t pages < <(find ./*.md docs scenarios bench -name '*.md')
if [[ -n $orrery ]]; then
    "$orrery" schema --reference >"$scratch/reference.md" || fail 'the program prints no reference'
    pages+=("$scratch/reference.md")
fi
"$PYTHON" tests/lib/tools/check-links.py "${pages[@]}" | while read -r line; do fail "$line"; done

scripts/folders.sh | xargs grep -rIohE 'docs/[a-z0-9/-]+\.md' docs scenarios | sort -u |
    while read -r page; do
        [[ -e $page ]] || fail "$page is mentioned, but does not exist"
    done
grep -l '<!-- made by' "${pages[@]}" | while read -r page; do
    fail "$page hides a command in a comment; scripts/docs.sh describes console blocks"
done
