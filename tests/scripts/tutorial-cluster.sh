#!/usr/bin/env bash
# Follows the tutorial from a first migration to a patch night. scripts/docs.sh compares the outputs that it shows.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/tutorial.sh
. tests/lib/tools/tutorial.sh
[[ -n $orrery ]] || skip 'there is no program'

follow_tutorial first-run.md
expect_files my.html
follow_tutorial patch-night.md
expect_files patch-night.html bad-night.orr
[[ $(grep -c '<testcase' results.xml) -eq 5 ]] || fail "not the company and its four questions were run: $(<results.xml)"
