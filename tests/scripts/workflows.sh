#!/usr/bin/env bash
# Tests that the hosted workflows are valid, and the manual uses the same versions of actions as they do.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"

grep -oE 'uses: [^ ]+@v[0-9]+' docs/guides/testing/ci.md | while read -r action; do
    grep -qF "$action" .github/workflows/*.yml || fail "docs/guides/testing/ci.md has '$action', but no workflow has"
done

PATH=$PATH:$root/build/actionlint/bin
type -P actionlint >/dev/null || skip 'there is no actionlint; conda-forge has it'

expect_exit 0 actionlint .github/workflows/*.yml
