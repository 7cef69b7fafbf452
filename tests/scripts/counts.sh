#!/usr/bin/env bash
# The counts of branches in scripts/counts are those of today's hot files, so that a first build need not count.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"

expect_exit 0 make check-counts
