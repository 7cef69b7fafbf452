# Exports an invented firm through mocks of the cmdlets, whose parameters follow Microsoft's reference. The firm has
# the clusters NORTH, SOUTH and WEST, with the same names in each, and the standalone host VAULT. Each gets a file.
# NORTH is then exported again under other conditions, each of which prints a line.
param([string] $Script)

$global:hosts = $global:vms = $global:clusters = @()
$global:denied = $global:down = @()
$global:threads = $null
$global:isWorn = $false
$global:adapter = @{ Port = 'Host'; Name = 'vEthernet (Host)' }
$gib = 1GB
$index = 0
function New-Id { [guid] ('00000000-0000-0000-0000-{0:d12}' -f ++$script:index) }

function Add-Vm([string] $Place, [string] $Name, [hashtable] $Facts = @{}) {
    $cluster = $Place.Split('/')[0]
    $folder = if ($cluster) { 'C:\ClusterStorage\Volume1' } else { 'D:' }
    $vm = @{
        Place = $Place; Name = $Name; Id = New-Id; IsClustered = [bool] $cluster; State = 'Running'; MemoryStartup = $gib; ProcessorCount = 2
        ReplicationMode = 'None'; NetworkAdapters = @([pscustomobject] @{ SwitchName = 'vSwitch' }); Dvd = $null; Devices = @()
        HardDrives = @([pscustomobject] @{ Path = "$folder\$Name.vhdx"; ControllerType = 'SCSI' }); OfflineAction = 1; Replication = $null
    }
    foreach ($key in $Facts.Keys) { $vm[$key] = $Facts[$key] }
    $global:vms += [pscustomobject] $vm
}

# Adds a VM and its replica, which has the same ID.
function Add-Replicated([string] $Place, [string] $Name, [string] $Server, [string] $There, [hashtable] $Copy = @{}, [hashtable] $Settings = @{}) {
    $replication = @{
        ReplicaServerName = $Server; ReplicationFrequencySec = 30; RecoveryHistory = 0; AutoResynchronizeEnabled = $true
        AutoResynchronizeIntervalStart = [timespan] '18:30'; AutoResynchronizeIntervalEnd = [timespan] '6:00'; ExcludedDisks = @()
    }
    foreach ($key in $Settings.Keys) { $replication[$key] = $Settings[$key] }
    Add-Vm $Place $Name @{ ReplicationMode = 'Primary'; Replication = [pscustomobject] $replication }
    Add-Vm $There $Name ($Copy + @{ Id = $global:vms[-1].Id; ReplicationMode = 'Replica'; State = 'Off' })
}

foreach ($row in ('NORTH', 25, 2, 1), ('SOUTH', 10, 2, 3), ('WEST', 1, 1, $null)) {
    $cluster = @{ Name = $row[0]; Id = New-Id; DynamicQuorum = 1; SameSubnetDelay = 1000; SameSubnetThreshold = 20; ResiliencyDefaultPeriod = 240 }
    if ($row[3]) { $cluster.MaximumParallelMigrations = $row[3] }
    $global:clusters += [pscustomobject] $cluster
    $global:hosts += 'HV1', 'HV2' | ForEach-Object { @{ Place = "$($row[0])/$_"; Speed = [long] $row[1] * 1000000000; Nics = $row[2] } }
    Add-Vm "$($row[0])/HV1" dc
}
$global:hosts += @{ Place = '/VAULT'; Speed = 1000000000; Nics = 1 }

Add-Replicated NORTH/HV1 erp BROKER.south.example SOUTH/HV2 @{ HardDrives = @([pscustomobject] @{ Path = 'C:\ClusterStorage\Volume2\erp.vhdx' }) }
$global:vms[-2].HardDrives += [pscustomobject] @{ Path = 'C:\ClusterStorage\Volume1\swap.vhdx'; ControllerType = 'SCSI' }
$global:vms[-2].Replication.ExcludedDisks = @($global:vms[-2].HardDrives[1])
Add-Replicated SOUTH/HV1 erp BROKER.north.example NORTH/HV2 -Settings @{ AutoResynchronizeIntervalStart = [timespan] '22:00' }
Add-Replicated WEST/HV2 erp VAULT.west.example /VAULT -Settings @{ AutoResynchronizeEnabled = $false }
Add-Vm NORTH/HV2 label @{ Dvd = 'C:\ISO\setup.iso' }
Add-Vm SOUTH/HV2 label @{ Dvd = 'C:\ClusterStorage\Volume1\setup.iso'; OfflineAction = 2 }
Add-Vm NORTH/HV2 cad @{ Devices = @('PCIROOT(0)#PCI(0300)') }
Add-Vm NORTH/HV1 files @{ HardDrives = @([pscustomobject] @{ Path = 'C:\ClusterStorage\Volume2\files.vhdx'; ControllerType = 'SCSI' }) }

function global:Assert-Right([string] $What) { if ($What -in $global:denied) { throw 'Access is denied.' } }

# $global:site is the cluster in whose domain names are looked up.
New-Module -Name Hyper-V {
    function Get-VMHost([string[]] $ComputerName) {
        Assert-Right "host $ComputerName"
        [pscustomobject] @{ MemoryCapacity = 16GB; MaximumVirtualMachineMigrations = 2; LogicalProcessorCount = $global:threads }
    }
    function Get-VM([string[]] $ComputerName) { Assert-Right "VMs $ComputerName"; $global:vms | Where-Object Place -EQ "$global:site/$ComputerName" }
    function Get-VMSwitch([string[]] $ComputerName) {
        $nics = ($global:hosts | Where-Object { $_.Place -eq "$global:site/$ComputerName" }).Nics
        [pscustomobject] @{ Name = 'vSwitch'; SwitchType = 'External'; NetAdapterInterfaceDescriptions = @(1..$nics | ForEach-Object { "NIC $_" }) }
    }
    function Get-VMNetworkAdapter([switch] $ManagementOS, [string[]] $ComputerName) {
        [pscustomobject] @{ Name = $global:adapter.Port; DeviceId = $global:adapter.Id; SwitchName = 'vSwitch' }
    }
    function Get-VHD([string[]] $Path, [string[]] $ComputerName) { [pscustomobject] @{ Size = 2GB; FileSize = 64MB; VhdType = 'Dynamic'; ParentPath = '' } }
    function Get-VMProcessor([Parameter(Mandatory, ValueFromPipeline)] $VM) {
        Assert-Right "VM $($VM.Name)"
        [pscustomobject] @{ CompatibilityForMigrationEnabled = $false }
    }
    function Get-VMMemory([Parameter(Mandatory, ValueFromPipeline)] $VM) { [pscustomobject] @{ Buffer = 20 } }
    function Get-VMReplication([Parameter(Mandatory, ValueFromPipeline)] $VM) { $VM.Replication }
    function Get-VMSnapshot([Parameter(Mandatory, ValueFromPipeline)] $VM) {
        if ($global:isWorn -and $VM.Name -eq 'files') { [pscustomobject] @{ Name = 'old'; CreationTime = [datetime] '2026-12-17T10:00'; HardDrives = @() } }
    }
    function Measure-VMReplication([Parameter(Mandatory, ValueFromPipeline)] $VM) {
        if ($global:isWorn) { [pscustomobject] @{ LastReplicationTime = [datetime] '2027-01-14T10:00'; PendingReplicationSize = 1GB } }
    }
    function Get-VMDvdDrive([Parameter(Mandatory, ValueFromPipeline)] $VM) { [pscustomobject] @{ Path = $VM.Dvd } }
    function Get-VMAssignableDevice([Parameter(Mandatory)] $VM) { $VM.Devices }
    function Get-VMGpuPartitionAdapter([Parameter(Mandatory)] $VM) { if ($VM.Name -eq 'dc' -and $global:site -eq 'WEST') { throw 'Access denied' } }
} | Import-Module

New-Module -Name FailoverClusters {
    function New-Record([hashtable] $Properties) { [pscustomobject] $Properties }
    function Get-Cluster([string] $Name) { Assert-Right cluster; $global:clusters | Where-Object Name -EQ $Name }
    function Get-ClusterNode([Parameter(ValueFromPipeline)] $InputObject) {
        'HV1', 'HV2' | ForEach-Object {
            New-Record @{ Name = $_; State = $_ -in $global:down ? 'Down' : 'Up'; NodeWeight = 1; BuildNumber = @{ WEST = 17763 }[$global:site] ?? 20348 }
        }
    }
    function Get-ClusterQuorum([Parameter(ValueFromPipeline)] $InputObject) {
        New-Record @{ QuorumType = 'Majority'; QuorumResource = @{ State = $global:isWorn ? 'Failed' : 'Online'; ResourceType = @{ Name = 'Physical Disk' } } }
    }
    function Get-ClusterNetwork([Parameter(ValueFromPipeline)] $InputObject) { New-Record @{ Name = 'Cluster Network 1'; Id = 'n1'; Role = 3 } }
    function Get-ClusterNetworkInterface([string[]] $Node, [Parameter(ValueFromPipeline)] $InputObject) {
        New-Record @{ Network = @{ Name = 'Cluster Network 1' }; Adapter = 'Virtual' }
    }
    function Get-ClusterSharedVolume([Parameter(ValueFromPipeline)] $InputObject) {
        foreach ($number in 1, 2) {
            $info = New-Record @{ FriendlyVolumeName = "C:\ClusterStorage\Volume$number"; Partition = @{ Size = 100GB; FreeSpace = $global:isWorn ? 3GB : $null }; RedirectedAccess = $false }
            New-Record @{ Name = "Cluster Disk $number"; OwnerNode = @{ Name = "HV$number" }; SharedVolumeInfo = @($info) }
        }
    }
    function Get-ClusterSharedVolumeState([Parameter(ValueFromPipeline)] $InputObject) {
        New-Record @{ StateInfo = 'Direct'; FileSystemRedirectedIOReason = 'NotFileSystemRedirected' }
        if ($global:site -eq 'NORTH' -and $InputObject.Name -eq 'Cluster Disk 2') {
            New-Record @{ StateInfo = 'FileSystemRedirected'; FileSystemRedirectedIOReason = 'FileSystemReFs' }
        }
    }
    function Get-ClusterResourceType([string[]] $Name, [Parameter(ValueFromPipeline)] $InputObject) {
        New-Record @{ Private = @{ MoveTypeThreshold = @{ SOUTH = 2000 }[$global:site] ?? [uint32]::MaxValue } }
    }
    function Get-ClusterParameter([Parameter(ValueFromPipeline)] $InputObject) {
        foreach ($name in $InputObject.Private.Keys) { New-Record @{ Name = $name; Value = $InputObject.Private[$name] } }
    }
    function Get-ClusterGroup([string] $Cluster, [guid] $VMId) {
        New-Record @{ Name = "Role of $(@($global:vms | Where-Object Id -EQ $VMId)[0].Name)"; Priority = 2000 }
    }
    function Get-ClusterResource([string] $Cluster, $VMId, [Parameter(ValueFromPipeline)] $InputObject) {
        if ($VMId) { return New-Record @{ RestartThreshold = 1; Private = @{ OfflineAction = @($global:vms | Where-Object Id -EQ $VMId)[0].OfflineAction } } }
        New-Record @{ ResourceType = 'Network Name'; OwnerGroup = 'Replicas'; Private = @{ DnsName = 'BROKER' } }
        New-Record @{ ResourceType = 'Network Name'; OwnerGroup = 'Cluster Group'; Private = @{ DnsName = $global:site } }
        New-Record @{ ResourceType = 'Virtual Machine Replication Broker'; OwnerGroup = 'Replicas' }
    }
    function Get-ClusterOwnerNode([Parameter(ValueFromPipeline)] $InputObject) { New-Record @{ OwnerNodes = @() } }
    function Get-ClusterGroupSet($CimSession) {
        New-Record @{ Name = 'first'; GroupNames = @('Role of dc'); ProviderNames = @() }
        New-Record @{ Name = 'then'; GroupNames = @('Role of files'); ProviderNames = @('first') }
    }
    function Get-ClusterAffinityRule($CimSession) { }
} | Import-Module

function Get-Date { [datetime] '2027-02-02T10:00' }
function Get-Disk($CimSession) { [pscustomobject] @{ IsClustered = $true; BusType = 'iSCSI' } }
function Get-CimInstance([string] $ClassName, [string[]] $ComputerName) {
    if ($ClassName -eq 'Win32_OperatingSystem') { return [pscustomobject] @{ BuildNumber = '20348' } }
    [pscustomobject] @{ Name = 'Intel(R) Xeon(R) Gold 6226R CPU @ 2.90GHz'; NumberOfCores = 16 }
}
function Get-NetAdapter($CimSession) {
    $computer = $global:hosts | Where-Object { $_.Place -eq "$global:site/$CimSession" }
    [pscustomobject] @{ Name = $global:adapter.Name; DeviceID = $global:adapter.Id; InterfaceDescription = 'Virtual'; Status = 'Up'; Speed = $computer.Speed }
    foreach ($number in 1..$computer.Nics) {
        $status = $global:isWorn -and "$CimSession/$number" -eq 'HV2/2' ? 'Disconnected' : 'Up'
        [pscustomobject] @{ Name = "NIC $number"; InterfaceDescription = "NIC $number"; Status = $status; Speed = $computer.Speed }
    }
}

foreach ($name in 'NORTH', 'SOUTH', 'WEST') {
    $global:site = $name
    & $Script -Cluster $name -Path "$($name.ToLower()).json"
}
$global:site = ''
& $Script -ComputerName VAULT -Path vault.json

function Export-Again([string] $Case, [string[]] $Denied, [hashtable] $Options = @{ Cluster = 'NORTH' }) {
    $global:denied = $Denied
    $said = try { & $Script @Options -Path "$Case.json" 3>$null } catch { "failed: $_" }
    "${Case}: $said"
}

$global:site = 'NORTH'
$env:COMPUTERNAME = 'HV1'
Export-Again no-host 'VMs HV1', 'VMs HV2' @{ Cluster = 'NORTH'; AllowIncomplete = $true }
Export-Again no-cluster cluster
Export-Again no-own-cluster cluster @{}
Export-Again one-host 'VMs HV2'
Export-Again one-vm 'VM cad'
Export-Again allowed 'VMs HV2' @{ Cluster = 'NORTH'; AllowIncomplete = $true }
$all = $global:vms
$global:vms = @($all | Where-Object Place -NE NORTH/HV2)
Export-Again silent 'host HV2'
$global:down = 'HV2'
Export-Again down 'host HV2', 'VMs HV2'
$global:vms = $all
$global:down = @()
$global:adapter = @{ Port = 'vManagement(all)'; Name = 'vManagement(all)' }
Export-Again atc
$global:adapter = @{ Port = 'Host'; Name = 'Management'; Id = '{1}' }
Export-Again renamed
$global:threads = 32
Export-Again threads
$global:isWorn = $true
Export-Again worn
