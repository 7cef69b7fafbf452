<#
.SYNOPSIS
Describes a Hyper-V cluster in a JSON file, for `orrery import`.

.DESCRIPTION
Reads the settings and the state of a cluster, its hosts, networks, shared volumes and VMs, and the
load that Hyper-V has measured. It changes nothing but the file that it writes. If it cannot read
all VMs, it fails and writes nothing. Anything else that it cannot read is a warning, and is noted
in the file.

Run it in an elevated PowerShell, as a member of the local group Administrators of each host. If
the execution policy refuses it, first run: Set-ExecutionPolicy Bypass -Scope Process

It needs Windows PowerShell 5.1, and the modules Hyper-V and FailoverClusters. Export each cluster
to a file of its own, and import the files together.

The script has been tested only against mocks of the cmdlets. No Windows has run it.

.PARAMETER Path
The file to write. One that exists is kept, unless -Force is given.

.PARAMETER Cluster
The cluster. Without this and -ComputerName: that of this computer, or else this computer alone.

.PARAMETER ComputerName
Hosts that are in no cluster.

.PARAMETER AllowIncomplete
Writes the file even if only some hosts or VMs can be read. The import then names what is missing.

.EXAMPLE
.\Export-OrreryInventory.ps1 -Cluster HVC01 -Path prod.json
#>
#Requires -Version 5.1
[CmdletBinding()]
param(
    [Parameter(Position = 0)] [string] $Path = 'inventory.json',
    [string] $Cluster,
    [string[]] $ComputerName = @(),
    [switch] $Force,
    [switch] $AllowIncomplete
)
Set-StrictMode -Version 1
$ErrorActionPreference = 'Stop'

$inventory = [ordered]@{ format = 'orrery-inventory'; version = 4; exported = $null }
foreach ($list in 'clusters', 'networks', 'hosts', 'volumes', 'vms', 'replicas', 'warnings') {
    $inventory[$list] = New-Object System.Collections.ArrayList
}

$rights = 'The export needs an elevated PowerShell (Run as administrator), and an account in the local group Administrators of each host.'
# The hosts whose VMs could be listed, the gaps that stop the export, and all queries that have failed.
$listed = New-Object System.Collections.ArrayList
$missing = New-Object System.Collections.ArrayList
$failed = New-Object System.Collections.ArrayList
# Ages count back from the clock of the first host that answers.
$clock = @{ now = $null }

# The properties that are copied as they are. docs/reference/formats/inventory-columns.md says what becomes of each.
$copied = @{
    'Get-VM'                  = 'AutomaticStartAction AutomaticStopAction AutomaticStartDelay AutomaticCriticalErrorAction
        AutomaticCriticalErrorActionTimeout ParentSnapshotName FibreChannelHostBusAdapters ReplicationHealth SmartPagingFileInUse'
    'Get-VMProcessor'         = 'Reserve Maximum RelativeWeight ExposeVirtualizationExtensions'
    'Get-VMMemory'            = 'Buffer Priority HugePagesEnabled'
    'Get-VMHardDiskDrive'     = 'DiskNumber SupportPersistentReservations MinimumIOPS MaximumIOPS QoSPolicyID'
    'Get-VHD'                 = 'ParentPath VhdFormat'
    'Get-VMNetworkAdapter'    = 'IovWeight ClusterMonitored'
    'Get-VMReplication'       = 'CompressionEnabled AutoResynchronizeEnabled VSSSnapshotFrequencyHour'
    'Get-ClusterGroup'        = 'FailoverThreshold FailoverPeriod ResiliencyPeriod AutoFailbackType FailbackWindowStart
        PreferredSite LockedFromMoving State'
    'Get-ClusterResource'     = 'RestartThreshold RestartPeriod RetryPeriodOnFailure RestartAction'
    'Get-ClusterParameter'    = 'OfflineAction CheckHeartbeat DefaultMoveType'
    'Get-ClusterResourceType' = 'MoveTypeThreshold'
    'Get-VMHost'              = 'MaximumStorageMigrations VirtualMachineMigrationPerformanceOption
        VirtualMachineMigrationEnabled NumaSpanningEnabled LogicalProcessorCount'
    'Get-VMSwitch'            = 'EmbeddedTeamingEnabled BandwidthReservationMode'
    'Get-ClusterNode'         = 'StatusInformation State FaultDomain'
    'Get-ClusterSharedVolume' = 'MaintenanceMode RedirectedAccess FaultState'
    'Get-ClusterSharedVolumeState' = 'FileSystemRedirectedIOReason BlockRedirectedIOReason'
    'Get-Disk'                = 'BusType'
    'Get-Cluster'             = 'ClusterEnforcedAntiAffinity AutoBalancerMode AutoBalancerLevel CsvBalancer QuarantineThreshold
        QuarantineDuration S2DEnabled DrainOnShutdown ResiliencyLevel PreferredSite LowerQuorumPriorityNodeId FixQuorum
        PreventQuorum BlockCacheSize RootMemoryReserved MinimumNeverPreemptPriority MinimumPreemptorPriority
        MaximumParallelMigrations ClusterGroupWaitDelay'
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
        [void] $failed.Add($What)
    }
}

# Returns whether a module has a cmdlet that came after Windows Server 2012 R2.
function Test-Cmdlet([string] $Module, [string] $Name) {
    [bool] @(Get-Module -Name $Module | Where-Object { $_.ExportedCommands[$Name] })
}

function Get-Now {
    if (-not $clock.now) { $clock.now = Get-Date }
    $clock.now
}

# Returns the seconds since a time. Windows gives the year 1601 or nothing for what has never happened.
function Get-Age($Time) {
    if ($Time -is [datetime] -and $Time.Year -gt 2000) { [long] [Math]::Max(0.0, ((Get-Now) - $Time).TotalSeconds) }
}

# Returns the private properties of a cluster's object as the properties of one object.
function Read-Parameter($Object) {
    $settings = @{}
    $Object | Get-ClusterParameter | ForEach-Object { $settings[$_.Name] = $_.Value }
    New-Object PSObject -Property $settings
}

# Records the name by which other sites reach the cluster's Replica Broker.
function Read-Broker($Entry, $Found) {
    $resources = @($Found | Get-ClusterResource)
    foreach ($broker in $resources | Where-Object { "$($_.ResourceType)" -eq 'Virtual Machine Replication Broker' }) {
        $Entry.broker = "$($broker.OwnerGroup)"
        $resources | Where-Object { "$($_.ResourceType)" -eq 'Network Name' -and "$($_.OwnerGroup)" -eq "$($broker.OwnerGroup)" } |
            ForEach-Object { $Entry.broker = (Read-Parameter $_).DnsName }
    }
}

function Read-Cluster($Found) {
    $entry = [ordered]@{
        name                = $Found.Name
        id                  = "$($Found.Id)"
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
        $entry.witness_state = "$($quorum.QuorumResource.State)"
        if ($quorum.QuorumResource.ResourceType.Name -eq 'Physical Disk') { $entry.witness = 'disk' }
        if ($quorum.QuorumResource.ResourceType.Name -eq 'File Share Witness') {
            $path = $quorum.QuorumResource | Get-ClusterParameter | Where-Object { $_.Name -eq 'SharePath' }
            if ($path -and "$($path.Value)" -match '^\\\\([^\\]+)') { $entry.witness_server = $Matches[1] }
        }
    }
    if ($Found.DynamicQuorum) { $entry.quorum = 'dynamic' }
    if ("$($quorum.QuorumType)" -eq 'DiskOnly') { $entry.quorum = 'disk-only' }

    $type = Read-Parameter ($Found | Get-ClusterResourceType -Name 'Virtual Machine')
    Copy-Setting $entry 'Get-ClusterResourceType' $type
    $order = @("$($type.MigrationNetworkOrder)" -split ';' | Where-Object { $_ })
    $excluded = @("$($type.MigrationExcludeNetworks)" -split ';' | Where-Object { $_ })
    $allowed = @($Found | Get-ClusterNetwork | Where-Object { [int] $_.Role -ne 0 -and $excluded -notcontains $_.Id })
    if ($excluded) { $order += @($allowed | Where-Object { $order -notcontains $_.Id } | ForEach-Object { $_.Id }) }
    $entry.migration_networks = @(foreach ($id in $order) { $allowed | Where-Object { $_.Id -eq $id } | ForEach-Object { $_.Name } })
}

# Returns the adapters that are up, because an adapter without a link has no meaningful speed.
function Read-Adapter([string] $Computer) {
    Get-NetAdapter -CimSession $Computer | Where-Object { "$($_.Status)" -eq 'Up' }
}

# Returns whether an adapter of the host is this port of a virtual switch. Network ATC and administrators rename
# adapters, so the ID decides. The MAC address cannot, because a port may share it with a physical adapter.
function Test-SameAdapter($Port, $Adapter) {
    if ($Port.DeviceId -and $Adapter.DeviceID) { return "$($Port.DeviceId)" -eq "$($Adapter.DeviceID)" }
    $Port.Name, "vEthernet ($($Port.Name))" -contains $Adapter.Name
}

# Reads a network's speed and virtual switch from a node. It leaves them out if the node's adapter has no link.
function Read-NetworkAdapter($Entry, $Found, [string] $Node) {
    $adapters = @(Read-Adapter $Node)
    foreach ($interface in $Found | Get-ClusterNetworkInterface -Node $Node | Where-Object { $_.Network.Name -eq $Entry.name }) {
        foreach ($adapter in $adapters | Where-Object { $_.InterfaceDescription -eq $interface.Adapter }) {
            $Entry.rate_bps = $adapter.Speed
            Get-VMNetworkAdapter -ManagementOS -ComputerName $Node | Where-Object { Test-SameAdapter $_ $adapter } |
                ForEach-Object { $Entry.switch = $_.SwitchName }
        }
    }
}

function Read-ClusterNetwork($Found, [string[]] $Nodes) {
    $unread = @()
    foreach ($network in $Found | Get-ClusterNetwork) {
        $entry = [ordered]@{ name = $network.Name; role = 'cluster-and-client' }
        if ([int] $network.Role -lt 2) { $entry.role = ('none', 'cluster')[[int] $network.Role] }
        foreach ($node in $Nodes | Where-Object { $unread -notcontains $_ }) {
            Read-Part "The adapters of $node" { Read-NetworkAdapter $entry $Found $node }
            if ($failed -contains "The adapters of $node") { $unread += $node }
            if ($entry['rate_bps']) { break }
        }
        Add-Entry networks $entry
    }
}

function Add-DownLink($Entry, [string] $Network, [int] $Member, $Adapter) {
    $link = [ordered]@{ network = $Network; member = $Member }
    if ($Adapter) {
        $link.adapter = $Adapter.Name
        $link.linked = "$($Adapter.Status)" -eq 'Up'
    }
    $Entry.down_links = @($Entry['down_links'] | Where-Object { $_ }) + $link
}

# Reads which of a node's interfaces have failed, and its iSCSI connections on each network.
function Read-Interface($Entry, $Found, [bool] $UsesIscsi) {
    $interfaces = @($Found | Get-ClusterNetworkInterface -Node $Entry.name)
    foreach ($interface in $interfaces | Where-Object { "$($_.State)" -match '^(Failed|Unreachable)$' }) {
        $adapter = Get-NetAdapter -CimSession $Entry.name | Where-Object { $_.InterfaceDescription -eq $interface.Adapter }
        Add-DownLink $Entry $interface.Network.Name 1 $adapter
    }
    if (-not $UsesIscsi -or -not (Get-Command Get-IscsiConnection -ErrorAction SilentlyContinue)) { return }

    # A connection that is bound to no adapter has the address 0.0.0.0, so its target's subnet decides.
    $networks = @(foreach ($connection in Get-IscsiConnection -CimSession $Entry.name) {
            $subnet = "$($connection.TargetAddress)" -replace '\d+$', '*'
            @($interfaces | Where-Object { $_.Address -eq $connection.InitiatorAddress }) + @($interfaces | Where-Object { $_.Address -like $subnet }) |
                Select-Object -First 1 | ForEach-Object { $_.Network.Name }
        })
    $Entry.iscsi = @($networks | Group-Object | ForEach-Object { [ordered]@{ network = $_.Name; connections = $_.Count } })
}

# Reads the fewest paths that a disk of the host has. A host without MPIO lacks the class, which is no fault.
function Read-Path($Entry) {
    try {
        $disks = @((Get-CimInstance -Namespace 'root\wmi' -ClassName MPIO_DISK_INFO -ComputerName $Entry.name).DriveInfo | Where-Object { $_ })
    } catch {
        return
    }
    if ($disks) { $Entry.paths = [int] ($disks | Measure-Object -Property NumberPaths -Minimum).Minimum }
}

function Read-Drive($Entry) {
    if (-not (Get-Command Get-Volume -ErrorAction SilentlyContinue)) { return }
    $Entry.drives = @(Get-Volume -CimSession $Entry.name | Where-Object { "$($_.DriveLetter)" -match '^[A-Z]$' -and $_.Size } | ForEach-Object {
            [ordered]@{ name = "$($_.DriveLetter):"; size_bytes = $_.Size; free_bytes = $_.SizeRemaining }
        })
}

function Read-Volume($Found) {
    foreach ($volume in $Found | Get-ClusterSharedVolume) {
        $info = @($volume.SharedVolumeInfo)[0]
        $entry = [ordered]@{
            name       = $volume.Name
            cluster    = $Found.Name
            path       = $info.FriendlyVolumeName
            size_bytes = $info.Partition.Size
            free_bytes = $info.Partition.FreeSpace
            owner      = $volume.OwnerNode.Name
        }
        Add-Entry volumes $entry
        Copy-Setting $entry 'Get-ClusterSharedVolume' $info
        # Only the state shows that a volume is redirected for its file system or a filter. Each node has a state.
        Read-Part "The state of $($volume.Name)" {
            $states = @($volume | Get-ClusterSharedVolumeState)
            $states = @($states | Where-Object { "$($_.StateInfo)" -like '*Redirected' }) + $states
            if ($states) { Copy-Setting $entry 'Get-ClusterSharedVolumeState' $states[0] }
        }
    }
}

# Records and returns the bus type that most of the cluster's disks have.
function Read-Bus($Entry, [string] $Node) {
    $buses = @(Get-Disk -CimSession $Node | Where-Object { $_.IsClustered } | Group-Object -Property BusType | Sort-Object -Property Count -Descending)
    if (-not $buses) { return }
    Copy-Setting $Entry 'Get-Disk' $buses[0].Group[0]
    $buses[0].Name
}

function Read-Switch($Entry, [string] $Computer) {
    $adapters = @(Get-NetAdapter -CimSession $Computer)
    $switches = @(Get-VMSwitch -ComputerName $Computer)
    $Entry.switches = @($switches | ForEach-Object { $_.Name })
    foreach ($switch in $switches | Where-Object { "$($_.SwitchType)" -eq 'External' }) {
        $speeds = @()
        $count = 0
        foreach ($description in $switch.NetAdapterInterfaceDescriptions | Where-Object { $_ }) {
            $count++
            $adapter = $adapters | Where-Object { $_.InterfaceDescription -eq $description } | Select-Object -First 1
            if ($adapter -and "$($adapter.Status)" -eq 'Up') { $speeds += $adapter.Speed } else { Add-DownLink $Entry $switch.Name $count $adapter }
        }
        $network = [ordered]@{ name = $switch.Name; rate_bps = [long] ($speeds | Sort-Object | Select-Object -Last 1); nics = $count }
        Add-Entry networks $network
        Copy-Setting $network 'Get-VMSwitch' $switch
    }
}

# Adds to $Layers the size of each file that lies on a parent, by the parent's path.
function Read-Disk($Drive, [string] $Computer, [hashtable] $Layers) {
    $entry = [ordered]@{ path = $Drive.Path; scsi = "$($Drive.ControllerType)" -eq 'SCSI' }
    Copy-Setting $entry 'Get-VMHardDiskDrive' $Drive
    Read-Part "The disk $($Drive.Path)" {
        $file = Get-VHD -Path $Drive.Path -ComputerName $Computer
        Copy-Setting $entry 'Get-VHD' $file
        $entry.size_bytes = $file.Size
        $entry.used_bytes = $file.FileSize
        while ($file.ParentPath) {
            if ($file.Path -like '*.avhd*') { $Layers[$file.ParentPath] = $file.FileSize }
            $file = Get-VHD -Path $file.ParentPath -ComputerName $Computer
            $entry.used_bytes += $file.FileSize
        }
        $entry.fixed = "$($file.VhdType)" -eq 'Fixed'
        # The file size of a fixed disk does not show how much of it is used.
        if ($entry.fixed) { $entry.used_bytes = $null }
    }
    $entry
}

# The size of a checkpoint is what the VM has written since, up to its next checkpoint.
function Read-Checkpoint($Entry, $Vm, [hashtable] $Layers) {
    if (-not (Test-Cmdlet Hyper-V 'Get-VMSnapshot')) { return }
    $Entry.checkpoints = @(foreach ($snapshot in $Vm | Get-VMSnapshot) {
            $size = 0L
            foreach ($drive in $snapshot.HardDrives | Where-Object { $_.Path }) {
                $size += $Layers[$drive.Path]
                $Layers.Remove($drive.Path)
            }
            [ordered]@{ name = $snapshot.Name; age_s = [long] (Get-Age $snapshot.CreationTime); size_bytes = $size }
        })
    # A backup or a failed merge can leave such files without a checkpoint.
    if ($Layers.Count -gt 0) { $Entry.checkpoints += [ordered]@{ size_bytes = [long] ($Layers.Values | Measure-Object -Sum).Sum } }
}

# Reads what resource metering has measured. The script never turns it on.
function Read-Metering($Entry, $Vm) {
    $report = @($Vm | Measure-VM)[0]
    if (-not $report.MeteringDuration) { return }
    $Entry.metered_s = [long] $report.MeteringDuration.TotalSeconds
    $Entry.mean_mhz = [long] $report.AverageProcessorUsage
    $Entry.iops = [long] $report.AggregatedAverageNormalizedIOPS
    $Entry.written_bytes = [long] $report.AggregatedDiskDataWritten * 1MB
    $Entry.peak_bytes = [long] $report.MaximumMemoryUsage * 1MB
}

function Read-Role($Entry, $Vm, [string] $ClusterName) {
    $group = Get-ClusterGroup -Cluster $ClusterName -VMId $Vm.Id
    $resource = Get-ClusterResource -Cluster $ClusterName -VMId $Vm.Id
    $Entry.priority = ('no-auto-start', 'low', 'medium', 'high')[[Math]::Min(3, [int] [Math]::Ceiling($group.Priority / 1000))]
    $Entry.rules = @(
        $group.AntiAffinityClassNames | Where-Object { $_ } | ForEach-Object { @{ name = "$_"; kind = 'DifferentNode' } }
        $affinityRules | Where-Object { $_.Enabled -and $_.Groups -contains $group.Name } |
            ForEach-Object { @{ name = $_.Name; kind = "$($_.RuleType)" } })
    $Entry.role = $group.Name
    $providers = @($groupSets | Where-Object { $_.GroupNames -contains $group.Name } | ForEach-Object { $_.ProviderNames })
    $Entry.start_after = @($groupSets | Where-Object { $providers -contains $_.Name } | ForEach-Object { $_.GroupNames } | Where-Object { $_ })
    Copy-Setting $Entry 'Get-ClusterGroup' $group
    $Entry.preferred_owners = @(($group | Get-ClusterOwnerNode).OwnerNodes | ForEach-Object { $_.Name })
    $Entry.possible_owners = @(($resource | Get-ClusterOwnerNode).OwnerNodes | ForEach-Object { $_.Name })
    Copy-Setting $Entry 'Get-ClusterResource' $resource
    Copy-Setting $Entry 'Get-ClusterParameter' (Read-Parameter $resource)
}

# Reads what can tie a VM to its host. Hosts older than Windows Server 2016 have neither kind of device.
function Read-Device($Entry, $Vm, [int] $Build) {
    $Entry.dvds = @($Vm | Get-VMDvdDrive | Where-Object { $_.Path } | ForEach-Object { $_.Path })
    if ($Build -lt 14393) { return }
    if (Test-Cmdlet Hyper-V 'Get-VMAssignableDevice') { $Entry.devices = @(Get-VMAssignableDevice -VM $Vm).Count }
    if (Test-Cmdlet Hyper-V 'Get-VMGpuPartitionAdapter') { $Entry.gpu_partitions = @(Get-VMGpuPartitionAdapter -VM $Vm).Count }
}

function Read-Replication($Entry, $Vm) {
    $replication = @($Vm | Get-VMReplication)[0]
    $Entry.replica_server = $replication.ReplicaServerName
    $Entry.replica_s = $replication.ReplicationFrequencySec
    $Entry.replica_points = $replication.RecoveryHistory
    $Entry.resync_from_s = $replication.AutoResynchronizeIntervalStart.TotalSeconds
    $Entry.resync_until_s = $replication.AutoResynchronizeIntervalEnd.TotalSeconds
    Copy-Setting $Entry 'Get-VMReplication' $replication
    $excluded = @($replication.ExcludedDisks | Where-Object { $_ } | ForEach-Object { $_.Path })
    foreach ($disk in $Entry.disks) {
        if ($excluded -contains $disk.path) { $disk.replicated = $false }
    }

    $Entry.replica_state = "$($Vm.ReplicationState)"
    $Entry.replica_health = "$($Vm.ReplicationHealth)"
    $Entry.replica_age_s = [long] (Get-Age $replication.LastReplicationTime)
    if (-not (Test-Cmdlet Hyper-V 'Measure-VMReplication')) { return }
    $measured = @($Vm | Measure-VMReplication)[0]
    if ($measured.LastReplicationTime) { $Entry.replica_age_s = [long] (Get-Age $measured.LastReplicationTime) }
    $Entry.replica_pending_bytes = [long] $measured.PendingReplicationSize
    $Entry.replica_sent_bytes = [long] $measured.AverageReplicationSize * [long] $measured.SuccessfulReplicationCount
    if ($measured.MonitoringStartTime -and $measured.MonitoringEndTime) {
        $Entry.replica_measured_s = [long] [Math]::Max(0.0, ($measured.MonitoringEndTime - $measured.MonitoringStartTime).TotalSeconds)
    }
}

# Lists a copy of a VM that runs elsewhere. The import matches the two by their ID if that is the same.
function Read-Replica($Vm, [string] $Computer) {
    Add-Entry replicas ([ordered]@{
            name      = $Vm.Name
            id        = "$($Vm.Id)"
            host      = $Computer
            clustered = [bool] $Vm.IsClustered
            extended  = "$($Vm.ReplicationMode)" -eq 'ExtendedReplica'
            path      = $Vm.HardDrives | Select-Object -First 1 | ForEach-Object { $_.Path }
            networks  = @($Vm.NetworkAdapters | Where-Object { $_.SwitchName } | ForEach-Object { $_.SwitchName })
        })
}

function Read-VirtualMachine($Vm, [string] $Computer, [string] $ClusterName) {
    $processor = $Vm | Get-VMProcessor
    $layers = @{}
    $entry = [ordered]@{
        name         = $Vm.Name
        id           = "$($Vm.Id)"
        host         = $Computer
        clustered    = [bool] ($Vm.IsClustered -and $ClusterName)
        running      = "$($Vm.State)" -notmatch '^Off|Saved'
        memory_bytes = $Vm.MemoryStartup
        vcpus        = $Vm.ProcessorCount
        load_percent = $Vm.CPUUsage
        compatible   = [bool] $processor.CompatibilityForMigrationEnabled
        networks     = @($Vm.NetworkAdapters | Where-Object { $_.SwitchName } | ForEach-Object { $_.SwitchName })
        disks        = @($Vm.HardDrives | ForEach-Object { Read-Disk $_ $Computer $layers })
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
    if ("$($Vm.ReplicationMode)" -eq 'Primary') { Read-Part "The replication of $($Vm.Name)" { Read-Replication $entry $Vm } }
    Read-Part "The checkpoints of $($Vm.Name)" { Read-Checkpoint $entry $Vm $layers }
    if ($Vm.ResourceMeteringEnabled) { Read-Part "The load of $($Vm.Name)" { Read-Metering $entry $Vm } }
    if ($entry.clustered) {
        Read-Part "The DVDs and devices of $($Vm.Name)" { Read-Device $entry $Vm $nodes[0].BuildNumber }
        Read-Role $entry $Vm $ClusterName
    }
}

# A node that is down cannot answer, and its cluster has moved its VMs to the others.
function Read-Computer($Entry, [string] $ClusterName, [bool] $IsDown) {
    Add-Entry hosts $Entry
    $computer = $Entry.name
    $memory = @{ used = 0L }
    Read-Part "The hardware of $computer" {
        $settings = Hyper-V\Get-VMHost -ComputerName $computer
        $Entry.memory_bytes = $settings.MemoryCapacity
        $Entry.migrations_max = $settings.MaximumVirtualMachineMigrations
        Copy-Setting $Entry 'Get-VMHost' $settings
        $processors = @(Get-CimInstance -ClassName Win32_Processor -ComputerName $computer)
        $Entry.processor = $processors[0].Name.Trim()
        $Entry.cores = [int] ($processors | Measure-Object -Property NumberOfCores -Sum).Sum
        $Entry.mhz = [int] $processors[0].PSObject.Properties['MaxClockSpeed'].Value
        $system = Get-CimInstance -ClassName Win32_OperatingSystem -ComputerName $computer
        if (-not $ClusterName) { $Entry.build = [int] $system.BuildNumber }
        if (-not $clock.now) { $clock.now = $system.LocalDateTime }
        if ($system.FreePhysicalMemory) { $memory.used = [long] $settings.MemoryCapacity - [long] $system.FreePhysicalMemory * 1KB }
    }
    if (-not $IsDown) { Read-Part "The drives of $computer" { Read-Drive $Entry } }
    Read-Part "The switches of $computer" { Read-Switch $Entry $computer }
    $vms = @(Read-Part "The VMs of $computer" {
            $answer = @(Hyper-V\Get-VM -ComputerName $computer)
            if (-not $answer -and -not $Entry['memory_bytes']) { throw 'The list is empty, and the host does not give its settings.' }
            [void] $listed.Add($computer)
            $answer
        })
    if ($memory.used -and $listed -contains $computer) {
        foreach ($vm in $vms) { $memory.used -= $vm.MemoryAssigned }
        $Entry.own_memory_bytes = [Math]::Max(0L, [long] $memory.used)
    }
    if ($listed -notcontains $computer -and -not $IsDown) { [void] $missing.Add("the VMs of $computer") }
    if (-not $ClusterName -and $isClusterUnread -and @($vms | Where-Object { $_.IsClustered })) { [void] $missing.Add("the cluster of $computer") }
    foreach ($vm in $vms) {
        if ("$($vm.ReplicationMode)" -eq 'TestReplica') {
            Add-Entry warnings "$($vm.Name) on $computer, which is a test copy"
        } elseif ("$($vm.ReplicationMode)" -like '*Replica') {
            Read-Part "The replica $($vm.Name)" { Read-Replica $vm $computer }
        } else {
            $count = $inventory.vms.Count
            Read-Part "The VM $($vm.Name)" { Read-VirtualMachine $vm $computer $ClusterName }
            if ($inventory.vms.Count -eq $count) { [void] $missing.Add("the VM $($vm.Name)") }
        }
    }
}

# A role whose configuration cannot be loaded has no VM on any host.
function Read-LostRole($Found) {
    $known = @($inventory.vms | ForEach-Object { $_['role'] }) + @($inventory.replicas | ForEach-Object { $_.name })
    foreach ($group in Get-ClusterGroup -Cluster $Found.Name) {
        if ("$($group.GroupType)" -eq 'VirtualMachine' -and "$($group.State)" -eq 'Failed' -and $known -notcontains $group.Name) {
            Add-Entry warnings "The role $($group.Name), which has failed, and whose VM no host lists"
        }
    }
}

$file = $ExecutionContext.SessionState.Path.GetUnresolvedProviderPathFromPSPath($Path)
if (-not $Force -and (Test-Path -LiteralPath $file)) { throw "$file exists; -Force replaces it." }

# Other makers' modules have a Get-Cluster, Get-VM and Get-VMHost too, so those are called by their full names.
$found = $null
$affinityRules = @()
$groupSets = @()
$isClusterUnread = $false
if ($Cluster) {
    $found = Read-Part "The cluster $Cluster" { FailoverClusters\Get-Cluster -Name $Cluster }
    if (-not $found) { throw "Nothing was written, because the cluster $Cluster could not be read. $rights" }
} elseif (-not $ComputerName) {
    $found = Read-Part 'The cluster of this computer' { FailoverClusters\Get-Cluster }
    # A standalone host fails this query too. Only a clustered VM shows that a cluster is missing.
    $failed = New-Object System.Collections.ArrayList
    $isClusterUnread = -not $found
    if (-not $found) { $ComputerName = @($env:COMPUTERNAME) }
}
if ($found) {
    if ($found.PSObject.TypeNames[0] -like 'Deserialized.*') { throw 'PowerShell 7 gets only copies of cluster objects; use powershell.exe.' }
    $nodes = @($found | Get-ClusterNode)
    Read-Part "The settings of $($found.Name)" { Read-Cluster $found }
    $up = @($nodes | Where-Object { "$($_.State)" -match '^(Up|Paused)$' } | ForEach-Object { $_.Name })
    Read-Part 'The networks' { Read-ClusterNetwork $found $up }
    $usesIscsi = 'iSCSI' -eq (Read-Part 'The bus of the storage' { Read-Bus $inventory.clusters[0] $up[0] })
    Read-Part 'The shared volumes' { Read-Volume $found }
    Read-Part 'The Replica Broker' { Read-Broker $inventory.clusters[0] $found }
    # Windows Server 2016 is the first to have a start order, and 2022 the first to have affinity rules.
    if ((Test-Cmdlet FailoverClusters 'Get-ClusterGroupSet') -and $nodes[0].BuildNumber -ge 14393) {
        $groupSets = @(Read-Part 'The start order' { Get-ClusterGroupSet -CimSession $found.Name })
    }
    if ((Test-Cmdlet FailoverClusters 'Get-ClusterAffinityRule') -and $nodes[0].BuildNumber -ge 20348) {
        $affinityRules = @(Read-Part 'The affinity rules' { Get-ClusterAffinityRule -CimSession $found.Name })
    }
    foreach ($node in $nodes) {
        $entry = [ordered]@{ name = $node.Name; cluster = $found.Name; vote = $node.NodeWeight -ne 0 }
        Copy-Setting $entry 'Get-ClusterNode' $node
        if ($null -ne $node.DynamicWeight) { $entry.dynamic_vote = $node.DynamicWeight -ne 0 }
        Read-Computer $entry $found.Name ($up -notcontains $node.Name)
        if ($up -contains $node.Name) {
            Read-Part "The links of $($node.Name)" { Read-Interface $entry $found $usesIscsi }
            Read-Path $entry
        }
    }
    Read-Part 'The failed roles' { Read-LostRole $found }
}
foreach ($computer in $ComputerName) { Read-Computer ([ordered]@{ name = $computer }) '' $false }

if ($listed.Count -eq 0) { throw "Nothing was written, because the VMs of no host could be listed. $rights" }
if ($missing.Count -gt 0 -and -not $AllowIncomplete) {
    throw "Nothing was written, because $($missing -join ', ') could not be read. $rights -AllowIncomplete exports the rest."
}

$inventory.exported = (Get-Now).ToString('yyyy-MM-dd HH:mm', [Globalization.CultureInfo]::InvariantCulture)
[IO.File]::WriteAllText($file, (ConvertTo-Json -InputObject $inventory -Depth 8))
"Wrote $file with $($inventory.hosts.Count) hosts and $($inventory.vms.Count) VMs."
if ($missing.Count -gt 0) { "It is INCOMPLETE: it lacks $($missing -join ', '). $rights" }
elseif ($failed.Count -gt 0) { "It is incomplete: $($failed.Count) of the queries failed, as the warnings say. $rights" }
