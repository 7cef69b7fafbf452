#!/usr/bin/env bash
# Mirrored pools: the shipped scenarios, and the cases that Microsoft has published.
. "${0%/*}/../lib/tools/script-test.sh"

expect_exit 0 "$orrery" test scenarios/pools tests/cluster/pool/cases
