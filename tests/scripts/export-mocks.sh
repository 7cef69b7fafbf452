#!/usr/bin/env bash
# Export-OrreryInventory.ps1 writes the files of tests/data/import/firm from mocks of the cmdlets.
# import-sites.sh tests what an import makes of those files.
. "${0%/*}/../lib/tools/powershell-test.sh"

expect_exit 0 pwsh -NoProfile -File "$data/Export-MockFirm.ps1" "$root/tools/powershell/Export-OrreryInventory.ps1"
expect_said 'The DVDs and devices of dc: Access denied'

# An export that lacks VMs or their cluster fails, names the rights, and writes nothing.
for said in 'no-host: failed: .*the VMs of no host' 'no-cluster: failed: .*the cluster NORTH' 'no-own-cluster: failed: .*the cluster of HV1' \
    'one-host: failed: .*the VMs of HV2' 'one-vm: failed: .*the VM cad' 'silent: failed: .*the VMs of HV2'; do
    grep -q "^$said.*group Administrators" out || fail "the export does not say: $said"
    [[ ! -e ${said%%:*}.json ]] || fail "a failed export has written ${said%%:*}.json"
done
grep -q '^allowed: Wrote.*INCOMPLETE: it lacks the VMs of HV2' out || fail 'a partial export looks complete'
grep -q '^down: Wrote.*incomplete' out || fail 'a node that is down stops the export'
expect_exit 0 "$orrery" import allowed.json
grep -m 1 warning: out | grep -q 'not exported: The VMs of HV2' || fail 'the import hides that VMs are missing'

# The host's adapter is on its virtual switch whatever its name is.
for case in atc renamed; do
    cmp -s north.json "$case.json" || fail "the export differs with the adapter: $case"
done

expect_exit 0 "$orrery" import threads.json -o -
expect_said 'cores: 32'

expect_exit 0 "$orrery" import worn.json south.json -o worn.yaml
expect_exit 0 "$orrery" validate worn.yaml --only state
for said in witness 'NIC 2' '3.00 GiB' '19 days' '47 days'; do
    expect_said "$said"
done

for site in north south west vault; do
    expect_exit 0 "$PYTHON" -c 'import json, sys; sys.exit(json.load(open(sys.argv[1])) != json.load(open(sys.argv[2])))' \
        "$site.json" "$root/tests/data/import/firm/$site.json"
done
