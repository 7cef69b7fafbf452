#!/usr/bin/env bash
# The kind of storage survives an export by Export-OrreryInventory.ps1 and an import.
. "${0%/*}/../lib/tools/powershell-test.sh"

while read -r scenario said; do
    # The simulation lacks the class with the numbers of paths, and nothing else.
    expect_exit 4 "$orrery" script "$root/scenarios/$scenario" "$root/tools/powershell/Export-OrreryInventory.ps1" --start 55s -Path "$scratch/site.json" -Force
    ! grep -E 'not simulated|has no property' out | grep -v MPIO_DISK_INFO || fail 'the export needs more than is simulated'
    expect_exit 0 "$orrery" new --from "$scratch/site.json" -o -
    expect_said "$said"
done <<'CASES'
powershell/pool.yaml {mirror: 3
san/fibre-channel.yaml nics: [lan, fabric-a, fabric-b]
CASES
