#!/usr/bin/env bash
# Mirrored pools: the shipped scenarios, and the cases that Microsoft has published.
. "${0%/*}/../lib/tools/script-test.sh"

expect_exit 0 "$orrery" test scenarios/pools tests/cluster/pool/cases

# validate names a node without which the pool has no quorum.
expect_exit 1 "$orrery" validate tests/cluster/pool/base.yaml --set 'clusters.prod.pool.disks=[hv1/disk*, hv2/disk1, hv3/disk1]'
expect_said 'it has most drives of the pool'
