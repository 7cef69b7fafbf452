#!/usr/bin/env bash
# Tests that the commands in the manual's `sh` blocks run from an installed Orrery, outside the
# checkout. They may report a failure, but not wrong input. scripts/docs.sh does the same for the
# commands whose output is shown, and tutorial-*.sh follow the tutorials.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

# Skip commands that need a display, a terminal or the reader's files, or that run until stopped.
# site.sh runs the section of example reports.
left_out='^orrery (viz [^ ]*$|boot|serve|vhd|debug .*--vm db$)|shop\.yaml| patch-night\.yaml'

pages=(docs/guides/runs/outputs.md docs/reference/formats/replica.md docs/guides/testing/own-software.md docs/guides/cluster/disks-snapshots-backup.md)
if is_full_size; then
    pages+=(docs/tutorials/lessons.md docs/guides/{testing/servers,runs/explain-and-debug,cluster/powershell,runs/sessions}.md)
fi
expect_exit 0 make install-program install-window "PREFIX=$scratch/prefix"
PATH=$scratch/prefix/bin:$root/build/powershell/bin:$PATH
mkdir "$scratch/home"
cp scenarios/software/redis.yaml "$scratch/home" # which tutorials/test-a-server.md has the reader write
cd "$scratch/home" || exit 1

for page in "${pages[@]}"; do
    # shellcheck disable=SC2016
    mapfile -t commands < <(sed -n '/^## Example reports/,/^## /d; /^```sh$/,/^```$/ { /\\$/ N; s/\\\n//; p }' "$root/$page" | grep -E '^(orrery |[a-z]+=)' | grep -vE "$left_out")
    ((${#commands[@]} > 0)) || fail "$page has no command"
    for command in "${commands[@]}"; do
        eval "$command" >"$scratch/out" 2>&1 </dev/null
        (($? <= 1)) || fail "$page: $command: $(tail -n 2 "$scratch/out")"
    done
done
