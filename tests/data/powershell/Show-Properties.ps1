# Prints every property of every kind of object on contrasts.yaml: a row for each property, with its value for each
# object, first while the clusters are healthy and then, behind ||, when they are broken. properties.txt has the table.
# A property that has the same value everywhere is marked, so that a new constant shows in a review.
$kinds = [ordered]@{
    Cluster     = { Get-Cluster new, old }
    Node        = { Get-ClusterNode hv2, hv3 -Cluster new; Get-ClusterNode old2 -Cluster old }
    Group       = { Get-ClusterGroup web, db, 'Cluster Group' -Cluster new; Get-ClusterGroup mail -Cluster old }
    Owners      = { Get-ClusterGroup web, db -Cluster new | Get-ClusterOwnerNode }
    Resource    = { Get-ClusterResource 'Virtual Machine web', File* -Cluster new; Get-ClusterResource 'Virtual Machine mail', *own -Cluster old }
    Parameter   = { Get-ClusterResource 'Virtual Machine web', 'Virtual Machine db' -Cluster new | Get-ClusterParameter OfflineAction, CheckHeartbeat }
    Quorum      = { Get-ClusterQuorum new; Get-ClusterQuorum old }
    Network     = { Get-ClusterNetwork -Cluster new }
    Interface   = { Get-ClusterNetworkInterface -Cluster new -Network beat }
    Shared      = { Get-ClusterSharedVolume -Cluster new }
    SharedInfo  = { (Get-ClusterSharedVolume -Cluster new).SharedVolumeInfo }
    SharedPart  = { (Get-ClusterSharedVolume -Cluster new).SharedVolumeInfo.Partition }
    SharedState = { Get-ClusterSharedVolumeState -Cluster new -Node hv1 }
    Host        = { Get-VMHost hv1, old1, solo }
    Numa        = { Get-VMHostNumaNode hv1, solo }
    Switch      = { Get-VMSwitch -ComputerName hv1, solo }
    VM          = { $vms }
    Memory      = { $vms[0, 1] | Get-VMMemory }
    Processor   = { $vms[0, 1] | Get-VMProcessor }
    Service     = { $vms[0, 2] | Get-VMIntegrationService -Name VSS }
    Adapter     = { $vms | Get-VMNetworkAdapter }
    Vlan        = { $vms | Get-VMNetworkAdapterVlan }
    Drive       = { $vms | Get-VMHardDiskDrive }
    VHD         = { $vms[0, 3] | Get-VHD }
    Checkpoint  = { $vms[2] | Get-VMSnapshot }
    Replication = { Get-VMReplication -ComputerName solo; Get-VMReplication db -ComputerName hv1 }
    Disk        = { Get-Disk 1 -CimSession solo; Get-Disk -CimSession hv1 | Select-Object -Index 0, 1; Get-Disk -CimSession old2 | Where-Object Size -EQ 2GB }
    Physical    = { Get-PhysicalDisk -CimSession solo; Get-PhysicalDisk -CimSession hv1 | Select-Object -Index 1 }
    Partition   = { Get-Partition -CimSession solo; Get-Partition -DiskNumber 1 -CimSession hv1 }
    Volume      = { Get-Volume -CimSession solo; Get-Volume -FileSystemLabel Data -CimSession hv1 }
    LogicalDisk = { Get-CimInstance Win32_LogicalDisk -ComputerName solo, old1 }
    WmiVolume   = { Get-CimInstance Win32_Volume -ComputerName hv1 -Filter "Label <> 'Logs'" }
    System      = { Get-CimInstance Win32_OperatingSystem -ComputerName hv1, old1 }
    Computer    = { Get-CimInstance Win32_ComputerSystem -ComputerName hv1, web }
    Cpu         = { Get-CimInstance Win32_Processor -ComputerName hv1, old1 }
    Nic         = { Get-NetAdapter lan, beat -CimSession hv1 }
}

# Figures that every change to a protocol would move are rounded.
function Format-Value([string] $Name, $Value) {
    if ($null -eq $Value -or ($Value -is [char] -and -not $Value)) { return 'null' }
    if ($Name -match 'Repl(ication)?Size') { return $Value -gt 0 ? 'some' : 'none' }
    if ($Name -match 'Space|Remaining') { return '{0:0.0} GiB' -f ($Value / 1GB) }
    if ($Value -is [float]) { return '{0:0}' -f $Value }
    if ($Value -is [datetime]) { return $Value.ToString('yyyy-MM-dd HH:mm') }
    if ($Value -is [timespan]) { return $Value.ToString('d\.hh\:mm') }
    "$Value" -replace '[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}', 'GUID'
}

$rows = [ordered]@{}
$ErrorActionPreference = 'Stop'
foreach ($minute in 1, 3) {
    Start-Sleep ((Get-Date -Minute $minute -Second 0) - (Get-Date)).TotalSeconds
    $vms = @(Get-ClusterGroup web, db -Cluster new; Get-ClusterGroup mail -Cluster old) | Get-VM
    $vms += Get-VM lone -ComputerName solo
    foreach ($kind in $kinds.Keys) {
        foreach ($object in & $kinds[$kind]) {
            foreach ($property in $object.PSObject.Properties) {
                $member = $object.GetType().GetProperty($property.Name)
                if ($member -and $member.IsDefined([Management.Automation.HiddenAttribute], $true)) { continue }
                # PowerShell would turn the exception of a property into null.
                $value = try { Format-Value $property.Name ($member ? $member.GetValue($object) : $property.Value) } catch { "$_" -match 'Orrery:' ? 'unknown' : "$_" }
                $rows["$kind.$($property.Name)"] ??= @{ 1 = @(); 3 = @() }
                $rows["$kind.$($property.Name)"][$minute] += $value
            }
        }
    }
}
$lines = foreach ($name in $rows.Keys) {
    $healthy, $broken = ($rows[$name][1] -join ' | '), ($rows[$name][3] -join ' | ')
    $values = @($rows[$name][1] + $rows[$name][3] | Select-Object -Unique)
    ($values.Count -eq 1 ? "$name is always $values" : $healthy -ceq $broken ? "${name}: $healthy" : "${name}: $healthy || $broken").TrimEnd()
}
$lines | Set-Content $args[0]
