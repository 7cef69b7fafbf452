# The filters and input objects of the storage cmdlets, on tests/cluster/pool/life.yaml with hv4/disk2 added later.
. $PSScriptRoot/Test-Step.ps1
$pool = Get-StoragePool -IsPrimordial $false
$spare = Get-PhysicalDisk -CanPool $true
$unit = Get-StorageFaultDomain -Type StorageScaleUnit -FriendlyName hv2

# All objects of a class have the same properties.
foreach ($command in 'Get-PhysicalDisk', 'Get-StoragePool', 'Get-StorageSubSystem', 'Get-Disk', 'Get-Partition', 'Get-Volume') {
    Test-Step "$command 1" { $command; @(& $command | Group-Object { "$($_.PSObject.Properties.Name | Sort-Object)" }).Count }
}

# Filters
Test-Step '7 7 7 7' { 'AutoSelect', 'Auto-Select', 1, 'Auto*' | ForEach-Object { ($pool | Get-PhysicalDisk -Usage $_).Count } }
Test-Step '8 8' { (Get-PhysicalDisk -Model *nvme -HealthStatus Healthy).Count; (Get-PhysicalDisk *nvme, *nvm*).Count }
Test-Step 'prod.* prod.* hv1.*' { (Get-StorageSubSystem -Name prod.orrery.test).Name; (Get-StorageSubSystem -Name Clu*).Name; (Get-StorageSubSystem -Model Win*).Name }
Test-Step 'A S2D on prod 0' { Get-VirtualDisk -Name A; Get-StoragePool -Name S2D*; @(Get-StoragePool -HealthStatus Warning).Count }
Test-Step '0 4' { @(Get-StorageJob -JobState Runing).Count; (Get-StorageNode -OperationalStatus Up).Count }

# Input objects
Test-Step 'B B' { (Get-VirtualDisk B | Get-Disk | Get-Partition | Get-Volume).FileSystemLabel; Get-Disk -FriendlyName B | Get-VirtualDisk }
Test-Step 'S2D on prod S2D on prod' { Get-VirtualDisk A | Get-StoragePool; Get-Volume C | Get-StoragePool; Get-Volume -FileSystemLabel A | Get-StoragePool }
Test-Step 'Primordial Primordial Primordial' { $spare, (Get-PhysicalDisk *system*), (Get-StorageSubSystem Windows*) | Get-StoragePool }
Test-Step 'hv4/disk2 0 7' { ($spare | Get-PhysicalDisk).PhysicalLocation; @($spare | Get-VirtualDisk).Count; (Get-VirtualDisk A | Get-PhysicalDisk).Count }
Test-Step 'B hv3.orrery.test' { Get-StorageNode hv3* | Get-VirtualDisk; Get-VirtualDisk B | Get-StorageNode }
Test-Step 'A B Clustered*prod' { ($pool | Get-Volume).FileSystemLabel; $pool | Get-StorageSubSystem }

# Orders
Test-Step 'OK OK' { $unit | Enable-StorageMaintenanceMode -Model other; ($unit | Get-PhysicalDisk).OperationalStatus }
Test-Step 'error: *no computer*' { $unit | Enable-StorageMaintenanceMode -CimSession hv9 }
Test-Step 'Completed 2' { ($unit | Enable-StorageMaintenanceMode -Model *nvme -AsJob | Wait-Job).State; Start-Sleep 1; (Get-PhysicalDisk -HealthStatus Warning).Count }
Test-Step 'B-Repair A' { Get-Volume -FileSystemLabel B | Get-StorageJob -JobState Suspended; Get-StorageJob A-* | Get-VirtualDisk }
$unit | Disable-StorageMaintenanceMode -Manufacturer Orrery
Test-Step '8' { $pool | Add-PhysicalDisk -PhysicalDisks $spare -Usage AutoSelect; Start-Sleep 3; ($pool | Get-PhysicalDisk).Count }
if (-not $failures) { 'all steps hold' }
