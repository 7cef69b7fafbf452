#!/usr/bin/env bash
# Tests mirrored pools: the shipped scenarios, and the cases that Microsoft has published.
. "${0%/*}/../lib/tools/script-test.sh"

expect_exit 0 "$orrery" test scenarios/pools tests/cluster/pool/cases

# validate names a node without which the pool has no quorum.
expect_exit 1 "$orrery" validate tests/cluster/pool/base.yaml --set 'clusters.prod.pool.disks=[hv1/disk*, hv2/disk1, hv3/disk1]'
expect_said 'it has most drives of the pool'

# Validation warns of a pool without a reserve, but not of a mesh without switches.
"$orrery" validate tests/cluster/pool/life.yaml --set clusters.prod.volumes.A.size=200MiB --only storage.pool >"$scratch/out"
expect_said 'the reserve for rebuilding'
"$orrery" validate tests/cluster/pool/cases/mesh.yaml --only inventory.nics >"$scratch/out"
grep -q '^PASS' "$scratch/out" || fail "a mesh gets a warning"

# Equal networks are all still used after the scenario is resolved, as for a scale or a recording.
expect_exit 0 "$orrery" run scenarios/templates/hyperconverged.yaml --verbose
grep -Eq '^smb2 +25Gbit/s +[0-9]' "$scratch/out" || fail "a scaled pool leaves a network unused"

# Validation tries one of several identical drives, and injects several failures in one run.
expect_exit 0 "$orrery" validate tests/cluster/pool/life.yaml --set 'nodes.hv1..hv4.disks=[{size: 64MiB, model: nvme, count: 6}]' --only failures
expect_said 'failures that stand for all'
expect_said '; 0 left VMs down'

while IFS='|' read -r setting said; do
    expect_exit 2 "$orrery" check tests/cluster/pool/life.yaml --set "$setting"
    expect_said "$said"
done <<'CASES'
clusters.prod.volumes.A.mirror=parity|has no parity
clusters.prod.pool.cache=hv1/disk1|has no cache
clusters.prod.pool={disks: hv*/disk*, region: 1GiB}|larger than a `slab`
clusters.prod.pool.fault-domain=rack|give it a `rack`
timeline=[{at: 1s, add-to-pool: hv1}]|no drive under `added-later`
timeline=[{at: 1s, fail-over: {vm: db*}}]|write a range
expect=[time > 5s]|NAME.start
sites={prod: [hv*]}|add `-site`
CASES
