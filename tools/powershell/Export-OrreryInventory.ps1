<#
.SYNOPSIS
Describes a Hyper-V cluster in a JSON file, for `orrery new --from`.

.DESCRIPTION
Reads the settings of a cluster, its hosts, networks, shared volumes and VMs. It changes nothing
but the file that it writes. What it cannot read is a warning, and is noted in the file.

It needs Windows PowerShell 5.1, and the modules Hyper-V and FailoverClusters.

.PARAMETER Path
The file to write. One that exists is kept, unless -Force is given.

.PARAMETER Cluster
The cluster. Without this and -ComputerName: that of this computer, or else this computer alone.

.PARAMETER ComputerName
Hosts that are in no cluster.

.EXAMPLE
.\Export-OrreryInventory.ps1 -Cluster HVC01 -Path prod.json
#>
#Requires -Version 5.1
[CmdletBinding()]
param(
    [Parameter(Position = 0)] [string] $Path = 'inventory.json',
    [string] $Cluster,
    [string[]] $ComputerName = @(),
    [switch] $Force
)
Set-StrictMode -Version 1
$ErrorActionPreference = 'Stop'

$inventory = [ordered]@{ format = 'orrery-inventory'; version = 2 }
foreach ($list in 'clusters', 'networks', 'hosts', 'volumes', 'vms', 'warnings') {
    $inventory[$list] = New-Object System.Collections.ArrayList
}

# The properties that are copied as they are. docs/reference/formats/inventory-columns.md says what becomes of each.
$copied = @{
    'Get-VM'                  = 'AutomaticStartAction AutomaticStopAction AutomaticStartDelay AutomaticCriticalErrorAction
        AutomaticCriticalErrorActionTimeout ParentSnapshotName FibreChannelHostBusAdapters ReplicationHealth SmartPagingFileInUse'
    'Get-VMProcessor'         = 'Reserve Maximum RelativeWeight ExposeVirtualizationExtensions'
    'Get-VMMemory'            = 'Buffer Priority HugePagesEnabled'
    'Get-VMHardDiskDrive'     = 'DiskNumber SupportPersistentReservations MinimumIOPS MaximumIOPS QoSPolicyID'
    'Get-VHD'                 = 'ParentPath VhdFormat'
    'Get-VMNetworkAdapter'    = 'IovWeight ClusterMonitored'
    'Get-VMReplication'       = 'CompressionEnabled ExcludedDisks VSSSnapshotFrequencyHour'
    'Get-ClusterGroup'        = 'FailoverThreshold FailoverPeriod ResiliencyPeriod AutoFailbackType FailbackWindowStart
        PreferredSite LockedFromMoving'
    'Get-VMHost'              = 'MaximumStorageMigrations VirtualMachineMigrationPerformanceOption
        VirtualMachineMigrationEnabled NumaSpanningEnabled'
    'Get-VMSwitch'            = 'EmbeddedTeamingEnabled BandwidthReservationMode'
    'Get-ClusterNode'         = 'State FaultDomain'
    'Get-ClusterSharedVolume' = 'MaintenanceMode RedirectedAccess FaultState'
    'Get-Disk'                = 'BusType'
    'Get-Cluster'             = 'ClusterEnforcedAntiAffinity AutoBalancerMode AutoBalancerLevel CsvBalancer QuarantineThreshold
        QuarantineDuration S2DEnabled DrainOnShutdown ResiliencyLevel PreferredSite LowerQuorumPriorityNodeId FixQuorum
        PreventQuorum BlockCacheSize RootMemoryReserved MinimumNeverPreemptPriority MinimumPreemptorPriority'
}

# Adds the properties in $copied to an entry as strings. Older versions of Windows lack some of them.
function Copy-Setting($Entry, [string] $Cmdlet, $Object) {
    $settings = [ordered]@{}
    foreach ($name in -split $copied[$Cmdlet]) {
        $property = $Object.PSObject.Properties[$name]
        if ($property -and "$($property.Value)") { $settings[$name] = @($property.Value) -join ',' }
    }
    if (-not $Entry['settings']) { $Entry.settings = [ordered]@{} }
    $Entry.settings[$Cmdlet] = $settings
}

function Add-Entry([string] $List, $Entry) {
    [void] $inventory[$List].Add($Entry)
}

# Runs a query, and turns its failure into a warning.
function Read-Part([string] $What, [scriptblock] $Query) {
    try {
        & $Query
    } catch {
        Write-Warning "${What}: $($_.Exception.Message)"
        Add-Entry warnings "${What}: $($_.Exception.Message)"
    }
}

function Read-Cluster($Found) {
    $entry = [ordered]@{
        name                = $Found.Name
        build               = [int] @($Found | Get-ClusterNode)[0].BuildNumber
        quorum              = 'static'
        witness             = 'none'
        heartbeat_ms        = $Found.SameSubnetDelay
        heartbeat_threshold = $Found.SameSubnetThreshold
        isolation_s         = $Found.ResiliencyDefaultPeriod
    }
    Add-Entry clusters $entry
    Copy-Setting $entry 'Get-Cluster' $Found
    $quorum = $Found | Get-ClusterQuorum
    if ($quorum.QuorumResource) {
        $entry.witness = 'share'
        if ($quorum.QuorumResource.ResourceType.Name -eq 'Physical Disk') { $entry.witness = 'disk' }
    }
    if ($Found.DynamicQuorum) { $entry.quorum = 'dynamic' }
    if ("$($quorum.QuorumType)" -eq 'DiskOnly') { $entry.quorum = 'disk-only' }

    $settings = @{}
    $Found | Get-ClusterResourceType -Name 'Virtual Machine' | Get-ClusterParameter |
        ForEach-Object { $settings[$_.Name] = "$($_.Value)" -split ';' }
    $order = @($settings['MigrationNetworkOrder'] | Where-Object { $_ })
    $excluded = @($settings['MigrationExcludeNetworks'] | Where-Object { $_ })
    $allowed = @($Found | Get-ClusterNetwork | Where-Object { [int] $_.Role -ne 0 -and $excluded -notcontains $_.Id })
    if ($excluded) { $order += @($allowed | Where-Object { $order -notcontains $_.Id } | ForEach-Object { $_.Id }) }
    $entry.migration_networks = @(foreach ($id in $order) { $allowed | Where-Object { $_.Id -eq $id } | ForEach-Object { $_.Name } })
}

# Returns the adapters that are up, because an adapter without a link has no meaningful speed.
function Read-Adapter([string] $Computer) {
    Get-NetAdapter -CimSession $Computer | Where-Object { "$($_.Status)" -eq 'Up' }
}

# Reads the cluster's networks as $Node, the first node that is up, sees them.
function Read-ClusterNetwork($Found, [string] $Node) {
    $adapters = @(Read-Part "The adapters of $Node" { Read-Adapter $Node })
    $virtual = @(Read-Part "The virtual adapters of $Node" { Get-VMNetworkAdapter -ManagementOS -ComputerName $Node })
    $interfaces = @($Found | Get-ClusterNetworkInterface -Node $Node)
    foreach ($network in $Found | Get-ClusterNetwork) {
        $entry = [ordered]@{ name = $network.Name; role = 'cluster-and-client' }
        if ([int] $network.Role -lt 2) { $entry.role = ('none', 'cluster')[[int] $network.Role] }
        foreach ($interface in $interfaces | Where-Object { $_.Network.Name -eq $network.Name }) {
            foreach ($adapter in $adapters | Where-Object { $_.InterfaceDescription -eq $interface.Adapter }) {
                $entry.rate_bps = $adapter.Speed
                $virtual | Where-Object { "vEthernet ($($_.Name))" -eq $adapter.Name } |
                    ForEach-Object { $entry.switch = $_.SwitchName }
            }
        }
        Add-Entry networks $entry
    }
}

function Read-Volume($Found) {
    foreach ($volume in $Found | Get-ClusterSharedVolume) {
        $info = @($volume.SharedVolumeInfo)[0]
        $entry = [ordered]@{
            name       = $volume.Name
            cluster    = $Found.Name
            path       = $info.FriendlyVolumeName
            size_bytes = $info.Partition.Size
            owner      = $volume.OwnerNode.Name
        }
        Add-Entry volumes $entry
        Copy-Setting $entry 'Get-ClusterSharedVolume' $info
    }
}

# Records the bus type that most of the cluster's disks have.
function Read-Bus($Entry, [string] $Node) {
    $buses = @(Get-Disk -CimSession $Node | Where-Object { $_.IsClustered } | Group-Object -Property BusType | Sort-Object -Property Count -Descending)
    if ($buses) { Copy-Setting $Entry 'Get-Disk' $buses[0].Group[0] }
}

function Read-Switch([string] $Computer) {
    $adapters = @(Read-Adapter $Computer)
    foreach ($switch in Get-VMSwitch -ComputerName $Computer | Where-Object { "$($_.SwitchType)" -eq 'External' }) {
        $speeds = @($adapters | Where-Object { $switch.NetAdapterInterfaceDescriptions -contains $_.InterfaceDescription } |
                ForEach-Object { $_.Speed } | Sort-Object)
        $entry = [ordered]@{ name = $switch.Name; rate_bps = [long] ($speeds | Select-Object -Last 1) }
        Add-Entry networks $entry
        Copy-Setting $entry 'Get-VMSwitch' $switch
    }
}

function Read-Disk($Drive, [string] $Computer) {
    $entry = [ordered]@{ path = $Drive.Path; scsi = "$($Drive.ControllerType)" -eq 'SCSI' }
    Copy-Setting $entry 'Get-VMHardDiskDrive' $Drive
    Read-Part "The disk $($Drive.Path)" {
        $file = Get-VHD -Path $Drive.Path -ComputerName $Computer
        Copy-Setting $entry 'Get-VHD' $file
        $entry.size_bytes = $file.Size
        $entry.used_bytes = $file.FileSize
        while ($file.ParentPath) {
            $file = Get-VHD -Path $file.ParentPath -ComputerName $Computer
            $entry.used_bytes += $file.FileSize
        }
        $entry.fixed = "$($file.VhdType)" -eq 'Fixed'
        # The file size of a fixed disk does not show how much of it is used.
        if ($entry.fixed) { $entry.used_bytes = $null }
    }
    $entry
}

function Read-Role($Entry, $Vm, [string] $ClusterName) {
    $group = Get-ClusterGroup -Cluster $ClusterName -VMId $Vm.Id
    $resource = Get-ClusterResource -Cluster $ClusterName -VMId $Vm.Id
    $Entry.priority = ('no-auto-start', 'low', 'medium', 'high')[[Math]::Min(3, [int] [Math]::Ceiling($group.Priority / 1000))]
    $Entry.rules = @(
        $group.AntiAffinityClassNames | Where-Object { $_ } | ForEach-Object { @{ name = "$_"; kind = 'DifferentNode' } }
        $affinityRules | Where-Object { $_.Enabled -and $_.Groups -contains $group.Name } |
            ForEach-Object { @{ name = $_.Name; kind = "$($_.RuleType)" } })
    Copy-Setting $Entry 'Get-ClusterGroup' $group
    $Entry.preferred_owners = @(($group | Get-ClusterOwnerNode).OwnerNodes | ForEach-Object { $_.Name })
    $Entry.possible_owners = @(($resource | Get-ClusterOwnerNode).OwnerNodes | ForEach-Object { $_.Name })
}

function Read-VirtualMachine($Vm, [string] $Computer, [string] $ClusterName) {
    $processor = $Vm | Get-VMProcessor
    $entry = [ordered]@{
        name         = $Vm.Name
        host         = $Computer
        clustered    = [bool] ($Vm.IsClustered -and $ClusterName)
        running      = "$($Vm.State)" -notmatch '^Off|Saved'
        memory_bytes = $Vm.MemoryStartup
        vcpus        = $Vm.ProcessorCount
        load_percent = $Vm.CPUUsage
        compatible   = [bool] $processor.CompatibilityForMigrationEnabled
        networks     = @($Vm.NetworkAdapters | Where-Object { $_.SwitchName } | ForEach-Object { $_.SwitchName })
        disks        = @($Vm.HardDrives | ForEach-Object { Read-Disk $_ $Computer })
    }
    Add-Entry vms $entry
    Copy-Setting $entry 'Get-VM' $Vm
    Copy-Setting $entry 'Get-VMProcessor' $processor
    Copy-Setting $entry 'Get-VMMemory' ($Vm | Get-VMMemory)
    $entry.adapters = @(foreach ($adapter in $Vm.NetworkAdapters) {
            $item = [ordered]@{}
            Copy-Setting $item 'Get-VMNetworkAdapter' $adapter
            $item
        })
    if ($Vm.DynamicMemoryEnabled) {
        $entry.minimum_bytes = $Vm.MemoryMinimum
        $entry.maximum_bytes = $Vm.MemoryMaximum
        $entry.demand_bytes = $Vm.MemoryDemand
        $entry.assigned_bytes = $Vm.MemoryAssigned
    }
    if ("$($Vm.ReplicationMode)" -eq 'Primary') {
        $replication = @($Vm | Get-VMReplication)[0]
        $entry.replica_server = $replication.ReplicaServerName
        $entry.replica_s = $replication.ReplicationFrequencySec
        $entry.replica_points = $replication.RecoveryHistory
        Copy-Setting $entry 'Get-VMReplication' $replication
    }
    if ($entry.clustered) { Read-Role $entry $Vm $ClusterName }
}

function Read-Computer($Entry, [string] $ClusterName) {
    Add-Entry hosts $Entry
    $computer = $Entry.name
    Read-Part "The hardware of $computer" {
        $settings = Hyper-V\Get-VMHost -ComputerName $computer
        $Entry.memory_bytes = $settings.MemoryCapacity
        $Entry.migrations_max = $settings.MaximumVirtualMachineMigrations
        Copy-Setting $Entry 'Get-VMHost' $settings
        $processors = @(Get-CimInstance -ClassName Win32_Processor -ComputerName $computer)
        $Entry.processor = $processors[0].Name.Trim()
        $Entry.cores = [int] ($processors | Measure-Object -Property NumberOfCores -Sum).Sum
    }
    Read-Part "The switches of $computer" { Read-Switch $computer }
    foreach ($vm in Read-Part "The VMs of $computer" { Hyper-V\Get-VM -ComputerName $computer }) {
        if ("$($vm.ReplicationMode)" -like '*Replica') {
            Add-Entry warnings "$($vm.Name) on $computer, which is a replica"
        } else {
            Read-Part "The VM $($vm.Name)" { Read-VirtualMachine $vm $computer $ClusterName }
        }
    }
}

$file = $ExecutionContext.SessionState.Path.GetUnresolvedProviderPathFromPSPath($Path)
if (-not $Force -and (Test-Path -LiteralPath $file)) { throw "$file exists; -Force replaces it." }

# Other makers' modules have a Get-Cluster, Get-VM and Get-VMHost too, so those are called by their full names.
$found = $null
$affinityRules = @()
if ($Cluster) {
    $found = FailoverClusters\Get-Cluster -Name $Cluster
} elseif (-not $ComputerName) {
    $found = Read-Part 'The cluster of this computer' { FailoverClusters\Get-Cluster }
    if (-not $found) { $ComputerName = @($env:COMPUTERNAME) }
}
if ($found) {
    if ($found.PSObject.TypeNames[0] -like 'Deserialized.*') { throw 'PowerShell 7 gets only copies of cluster objects; use powershell.exe.' }
    $nodes = @($found | Get-ClusterNode)
    Read-Part "The settings of $($found.Name)" { Read-Cluster $found }
    $up = @($nodes | Where-Object { "$($_.State)" -eq 'Up' })
    Read-Part 'The networks' { Read-ClusterNetwork $found $up[0].Name }
    Read-Part 'The bus of the storage' { Read-Bus $inventory.clusters[0] $up[0].Name }
    Read-Part 'The shared volumes' { Read-Volume $found }
    # Windows Server 2022 is the first to have such rules.
    if ((Get-Module -Name FailoverClusters).ExportedCommands['Get-ClusterAffinityRule'] -and $nodes[0].BuildNumber -ge 20348) {
        $affinityRules = @(Read-Part 'The affinity rules' { Get-ClusterAffinityRule -CimSession $found.Name })
    }
    foreach ($node in $nodes) {
        $entry = [ordered]@{ name = $node.Name; cluster = $found.Name; vote = $node.NodeWeight -ne 0 }
        Copy-Setting $entry 'Get-ClusterNode' $node
        Read-Computer $entry $found.Name
    }
}
foreach ($computer in $ComputerName) { Read-Computer ([ordered]@{ name = $computer }) '' }

[IO.File]::WriteAllText($file, (ConvertTo-Json -InputObject $inventory -Depth 8))
"Wrote $file with $($inventory.hosts.Count) hosts and $($inventory.vms.Count) VMs."
