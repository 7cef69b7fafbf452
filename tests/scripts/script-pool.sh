#!/usr/bin/env bash
# The storage cmdlets tell the truth about a pool, so a script that heeds them passes and a naive one fails.
. "${0%/*}/../lib/tools/powershell-test.sh"
examples=$data/../../../scenarios/powershell

expect_exit 0 "$orrery" script "$examples/pool.yaml" "$data/Test-Pool.ps1" --reboot-time 1min --set 'accept=[failed-order/drain2]' # It provokes a refusal.
expect_said 'before: OK Healthy, jobs [], 0 lost, pool Healthy, subsystem Healthy, volume Healthy'
expect_said 'S2D 1, 6 drives, buses SAS Spaces, FileSystemReFs'
expect_said 'away: Incomplete Warning, jobs [Suspended], 2 lost, pool Warning, subsystem Warning, volume Warning'
expect_said 'back: InService Warning, jobs [Running], 0 lost, pool Healthy, subsystem Warning, volume Warning'
expect_said 'has bytes to copy: True'
expect_said 'refused: '
expect_said 'after: OK Healthy, jobs [], 0 lost, pool Healthy, subsystem Healthy, volume Healthy'

expect_exit 0 "$orrery" script "$examples/pool.yaml" "$examples/Update-Pool.ps1" --reboot-time 1min
expect_exit 1 "$orrery" script "$examples/pool.yaml" "$examples/Update-Pool.ps1" --reboot-time 1min -Naive

cat >pre.ps1 <<'END'
Suspend-ClusterNode $env:COMPUTERNAME -Drain -Wait
Get-StorageFaultDomain -Type StorageScaleUnit | Where-Object FriendlyName -eq $env:COMPUTERNAME | Enable-StorageMaintenanceMode
END
cat >post.ps1 <<'END'
Get-PhysicalDisk | Where-Object OperationalStatus -eq 'In Maintenance Mode' | Disable-StorageMaintenanceMode
END
cat >life.yaml <<END
extends: $root/tests/cluster/pool/life.yaml
clusters: {prod: {pool: {added-later: hv4/disk2}}}
end: null
accept: [failed-order/storage-maintenance2] # The script provokes this refusal.
END
expect_exit 0 "$orrery" script life.yaml "$data/Test-PoolLife.ps1" --reboot-time 10s
expect_said 'hv2 has 2 of 8 drives; hv2/disk1 is in hv2.orrery.test'
expect_said 'maintenance: In Maintenance Mode, 2 drives, Incomplete'
expect_said 'refused: Could not put hv3 into maintenance mode'
expect_said 'added: A-Optimize has run True'
expect_said 'allocated: True'
expect_said 'updated: Succeeded, 0 paused, 0 in maintenance'
expect_said "with a blackout time of 0.0 seconds"
expect_said 'stopped: Offline Offline'
expect_said 'started: Online Online, 0 jobs'
