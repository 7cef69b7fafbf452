# Fault domains, maintenance, a new drive, an update with scripts, and a stop of the whole cluster.
$ErrorActionPreference = 'Stop'
function Wait-Repair { while (Get-StorageJob) { Start-Sleep 2 } }
function Get-Resting { @(Get-PhysicalDisk | Where-Object OperationalStatus -like '*Maintenance*').Count }

$node = Get-StorageNode -Name hv2*
$own = $node | Get-PhysicalDisk -PhysicallyConnected
"hv2 has $($own.Count) of $(($node | Get-PhysicalDisk).Count) drives; $($own[0].PhysicalLocation) is in $(($own[0] | Get-StorageNode -PhysicallyConnected).Name)"

$units = Get-StorageSubSystem Cluster* | Get-StorageFaultDomain -Type StorageScaleUnit
$units[1] | Enable-StorageMaintenanceMode
"maintenance: $((Get-StorageFaultDomain -FriendlyName hv2).OperationalStatus), $(Get-Resting) drives, $((Get-VirtualDisk A).OperationalStatus)"
try { $units[2] | Enable-StorageMaintenanceMode } catch { "refused: $_" }
$units[1] | Get-PhysicalDisk | Disable-StorageMaintenanceMode
Wait-Repair

Add-PhysicalDisk -StoragePoolFriendlyName S2D* -PhysicalDisks (Get-PhysicalDisk -CanPool $true)
Start-Sleep 3
Get-StorageJob A-* | ForEach-Object { "added: $($_.Name) has run $($_.ElapsedTime.TotalSeconds -ge 1)" }
Wait-Repair
"allocated: $((Get-StoragePool S2D* | Get-PhysicalDisk)[-1].AllocatedSize -gt 32MB)"

$run = Invoke-CauRun -PreUpdateScript ./pre.ps1 -PostUpdateScript ./post.ps1 -ForceSelfUpdate -Force
"updated: $($run.Status), $(@(Get-ClusterNode | Where-Object State -eq Paused).Count) paused, $(Get-Resting) in maintenance"
(Get-WinEvent -ComputerName hv1 -FilterHashtable @{ LogName = 'Microsoft-Windows-Hyper-V-VMMS-Admin'; Id = 20415 } -MaxEvents 1).Message
Wait-Repair

$null = Get-ClusterGroup db* | Stop-ClusterGroup
"stopped: $((Get-ClusterSharedVolume | Stop-ClusterResource).State)"
Stop-Cluster -Force
$null = Start-Cluster
Start-Sleep 30
"started: $((Get-ClusterSharedVolume | Start-ClusterResource).State), $(@(Get-StorageJob).Count) jobs"
$null = Get-ClusterGroup db* | Start-ClusterGroup
