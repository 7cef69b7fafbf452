#!/usr/bin/env bash
# The hosted workflows are valid.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
PATH=$PATH:$root/build/actionlint/bin
type -P actionlint >/dev/null || skip 'there is no actionlint; conda-forge has it'

expect_exit 0 actionlint .github/workflows/*.yml
