#!/usr/bin/env bash
# The storage cmdlets tell the truth about a pool, so a script that heeds them passes and a naive one fails.
. "${0%/*}/../lib/tools/powershell-test.sh"
examples=$data/../../../scenarios/powershell

expect_exit 0 "$orrery" script "$examples/pool.yaml" "$data/Test-Pool.ps1" --reboot-time 1min
expect_said 'before: OK Healthy, jobs [], 0 lost, pool Healthy, subsystem Healthy, volume Healthy'
expect_said 'S2D 1, 6 drives, buses SAS Spaces, FileSystemReFs'
expect_said 'away: Incomplete Warning, jobs [Suspended], 2 lost, pool Warning, subsystem Warning, volume Warning'
expect_said 'back: InService Warning, jobs [Running], 0 lost, pool Healthy, subsystem Warning, volume Warning'
expect_said 'has bytes to copy: True'
expect_said 'refused: '
expect_said 'after: OK Healthy, jobs [], 0 lost, pool Healthy, subsystem Healthy, volume Healthy'

expect_exit 0 "$orrery" script "$examples/pool.yaml" "$examples/Update-Pool.ps1" --reboot-time 1min
expect_exit 1 "$orrery" script "$examples/pool.yaml" "$examples/Update-Pool.ps1" --reboot-time 1min -Naive

is_long 'exports and imports' || exit 0

# The kind of storage survives an export and an import.
while read -r scenario said; do
    expect_exit 0 "$orrery" script "$examples/../$scenario" "$root/powershell/Export-OrreryInventory.ps1" --start 55s -Path "$scratch/site.json" -Force
    expect_exit 0 "$orrery" new --from "$scratch/site.json" -o -
    expect_said "$said"
done <<'CASES'
powershell/pool.yaml {mirror: 3
san/fibre-channel.yaml nics: [lan, fabric-a, fabric-b]
CASES
