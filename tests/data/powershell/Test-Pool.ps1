# What the storage cmdlets say while a node of a pool is restarted. For scenarios/powershell/pool.yaml.
$ErrorActionPreference = 'Stop'
function Show([string] $When) {
    $disk = Get-VirtualDisk Volume1
    $lost = @(Get-PhysicalDisk | Where-Object OperationalStatus -EQ 'Lost Communication')
    $pool = Get-StoragePool -IsPrimordial $false
    "${When}: $($disk.OperationalStatus) $($disk.HealthStatus), jobs [$((Get-StorageJob).JobState)], $($lost.Count) lost, " +
    "pool $($pool.HealthStatus), subsystem $((Get-StorageSubSystem Clu*).HealthStatus), volume $((Get-Volume -FileSystemLabel Volume1).HealthStatus)"
}

Show before
"S2D $((Get-Cluster).S2DEnabled), $(@(Get-StoragePool S2D* | Get-PhysicalDisk).Count) drives, buses $((Get-Disk).BusType), " +
"$((Get-ClusterSharedVolumeState).FileSystemRedirectedIOReason | Select-Object -Unique)"
Suspend-ClusterNode hv3 -Drain -Wait | Out-Null
Restart-Computer hv3 -Force
Start-Sleep 40
Show away
while ((Get-VirtualDisk).OperationalStatus -eq 'Incomplete') { Start-Sleep 1 }
Start-Sleep 3
Show back
"has bytes to copy: $((Get-VirtualDisk | Get-StorageJob).BytesTotal -gt 1MB)"
try { Suspend-ClusterNode hv2 -Drain -Wait | Out-Null } catch { "refused: $_" }
while (Get-StorageSubSystem Clu* | Get-StorageJob) { Start-Sleep 10 }
Show after
