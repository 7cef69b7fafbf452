# The disks, partitions and volumes that a host sees: its own, and the LUNs of its cluster.

# The disks that a cmdlet means by its objects or computers.
function Find-Disk([Management.Automation.PSCmdlet] $Cmdlet) {
    $given = [Orrery.Given]::Values($Cmdlet, 'InputObject')
    if (-not $given) { return [Orrery.Given]::Computers($Cmdlet).ForEach{ [Orrery.Disk]::On($_) } }
    [Orrery.Session]::Refuse($Cmdlet)
    [Orrery.Session]::Charge($Cmdlet)
    foreach ($one in $given) {
        if ($one -is [Orrery.Record] -and $one.Source -is [Orrery.Disk]) { $one.Source }
        elseif ($one -is [Orrery.Record] -and $one.Source -is [Orrery.Part]) { [Orrery.Disk]::On($one.Source).Where{ $_.SharedVolume } }
        else { [Orrery.Session]::Lack($Cmdlet, "$($Cmdlet.MyInvocation.MyCommand) of '$one' is not simulated") }
    }
}

# The same for pools. What comes from a host's own subsystem or the primordial pool has none.
function Find-Pool([Management.Automation.PSCmdlet] $Cmdlet) {
    $given = [Orrery.Given]::Values($Cmdlet, 'InputObject')
    if (-not $given) { return [Orrery.Given]::Computers($Cmdlet).ForEach{ [Orrery.Pool]::Of($_) }.Where{ $_ } }
    [Orrery.Session]::Refuse($Cmdlet)
    [Orrery.Session]::Charge($Cmdlet)
    foreach ($source in $given.Where{ $_ -is [Orrery.Record] }.ForEach{ $_.Source }) {
        if ($source -is [Orrery.Pool]) { $source }
        elseif ($source -is [Orrery.FaultDomain]) { [Orrery.Pool]::Of($source.Nodes[0]) }
        elseif ($source -is [Orrery.Part] -and [Orrery.Pool]::Of($source)) { [Orrery.Pool]::Of($source) }
    }
}

# The instances that fit the given parameters, each of which is named after a property.
# As in Windows, a value that is no pattern and fits none is an error.
function Select-Fitting([Management.Automation.PSCmdlet] $Cmdlet, [string] $Class, [psobject[]] $Instances, [string[]] $Filters) {
    foreach ($name in $Filters.Where{ $Cmdlet.MyInvocation.BoundParameters.ContainsKey($_) }) {
        $Instances = @(foreach ($wanted in [Orrery.Given]::Texts($Cmdlet, $name)) {
                $fitting = $Instances.Where{ [Orrery.World]::Fits($wanted, "$($_.$name)") }
                if (-not $fitting -and $wanted -notmatch '\*') { [Orrery.Session]::Fail($Cmdlet, "No $Class has the $name '$wanted'.", $wanted, 'ObjectNotFound') }
                $fitting
            })
    }
    $Instances
}

# Those of a class that some disks have, and those in $More.
function Select-Instance([Management.Automation.PSCmdlet] $Cmdlet, [string] $Class, [Orrery.Disk[]] $Disks, [string[]] $Filters, [psobject[]] $More = @()) {
    $given = $Cmdlet.MyInvocation.BoundParameters
    $instances = @(foreach ($disk in $Disks) {
            $instance = $disk.As($Class)
            if (-not $instance) { continue }
            if ($given.ContainsKey('CimSession')) { $instance.PSObject.Properties.Add([psnoteproperty]::new('PSComputerName', $disk.Computer.Name)) }
            $instance
        })
    if ($Disks -or $More) { Select-Fitting $Cmdlet $Class ($instances + $More) $Filters }
}

<#
.SYNOPSIS
Gets the disks of a host: first its own, then the LUNs that it sees.
#>
function Get-Disk {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [Alias('DeviceId')] [uint32[]] $Number, [string[]] $FriendlyName, [string[]] $SerialNumber,
        [Alias('Id')] [string[]] $UniqueId, [string[]] $Path, [Parameter(ValueFromPipeline)] [Alias('Partition')] [ValidateNotNull()] [psobject] $InputObject,
        [Alias('Session')] [ValidateNotNullOrEmpty()] [string[]] $CimSession, [int] $ThrottleLimit)
    process { Select-Instance $PSCmdlet MSFT_Disk (Find-Disk $PSCmdlet) Number, FriendlyName, SerialNumber, UniqueId, Path }
}

<#
.SYNOPSIS
Gets the same disks as drives, and all drives of the pool.
#>
function Get-PhysicalDisk {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [string[]] $FriendlyName, [string[]] $SerialNumber, [Alias('Id')] [string[]] $UniqueId, [string[]] $HealthStatus,
        [bool] $CanPool, [string[]] $Usage, [switch] $PhysicallyConnected,
        [Parameter(ValueFromPipeline)] [Alias('StorageSubSystem', 'StoragePool', 'StorageNode')] [ValidateNotNull()] [psobject] $InputObject,
        [Alias('Session')] [ValidateNotNullOrEmpty()] [string[]] $CimSession, [int] $ThrottleLimit)
    process {
        $source = $InputObject -is [Orrery.Record] ? $InputObject.Source : $null
        $isDomain = $source -is [Orrery.FaultDomain]
        $within = $isDomain -and $source.Type -eq 'StorageNode' -and -not $PhysicallyConnected ? $null : $source
        $disks = $isDomain -or $source -is [Orrery.Pool] ? @() : (Find-Disk $PSCmdlet)
        $pools = $InputObject ? @(Find-Pool $PSCmdlet) : @($disks).Where{ $_.Number -eq 0 }.ForEach{ [Orrery.Pool]::Of($_.Computer) }
        Select-Instance $PSCmdlet MSFT_PhysicalDisk $disks FriendlyName, SerialNumber, UniqueId, HealthStatus, CanPool, Usage @($pools.Where{ $_ }.ForEach{ $_.PhysicalDisks($within) })
    }
}

<#
.SYNOPSIS
Gets the partition of each disk.
#>
function Get-Partition {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [uint32[]] $DiskNumber, [Parameter(Position = 1)] [Alias('Number')] [uint32[]] $PartitionNumber,
        [char[]] $DriveLetter, [string[]] $DiskId, [string[]] $DiskPath,
        [Parameter(ValueFromPipeline)] [Alias('Disk', 'Volume')] [ValidateNotNull()] [psobject] $InputObject,
        [Alias('Session')] [ValidateNotNullOrEmpty()] [string[]] $CimSession, [int] $ThrottleLimit)
    process { Select-Instance $PSCmdlet MSFT_Partition (Find-Disk $PSCmdlet) DiskNumber, PartitionNumber, DriveLetter, DiskId, DiskPath }
}

<#
.SYNOPSIS
Gets the volumes of a host with their free space: its drives, and the shared volumes of its cluster.
#>
function Get-Volume {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [char[]] $DriveLetter, [string[]] $FileSystemLabel, [Alias('Id')] [string[]] $ObjectId, [string[]] $UniqueId,
        [string[]] $Path, [Alias('FullName')] [string] $FilePath,
        [Parameter(ValueFromPipeline)] [Alias('Partition', 'StorageSubSystem')] [ValidateNotNull()] [psobject] $InputObject,
        [Alias('Session')] [ValidateNotNullOrEmpty()] [string[]] $CimSession, [int] $ThrottleLimit)
    process {
        $disks = Find-Disk $PSCmdlet
        if ($FilePath -and $disks) {
            $file = "$FilePath\".Replace([Orrery.Drive]::Root, 'C:').Replace('/', '\')
            $disks = $disks | Where-Object { $file.StartsWith($_.MountPoint, 'OrdinalIgnoreCase') } | Sort-Object { $_.MountPoint.Length } -Bottom 1
            if (-not $disks) { [Orrery.Session]::Lack($PSCmdlet, "the volume of $FilePath is not simulated") }
        }
        Select-Instance $PSCmdlet MSFT_Volume $disks DriveLetter, FileSystemLabel, ObjectId, UniqueId, Path
    }
}

<#
.SYNOPSIS
Gets the storage subsystem of a host, and that of its cluster. The health of the latter is known while all shared volumes are online.
#>
function Get-StorageSubSystem {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [Alias('Name')] [string[]] $FriendlyName = '*', [Alias('Session')] [ValidateNotNullOrEmpty()] [string[]] $CimSession)
    foreach ($computer in [Orrery.Given]::Computers($PSCmdlet)) {
        foreach ($owner in @($computer, $computer.Cluster).Where{ $_ }) {
            $model = $owner -eq $computer ? 'Windows Storage' : 'Clustered Windows Storage'
            $isWell = -not [Orrery.World]::Volumes.Where{ $_.Cluster -eq $owner -and $_.Word('state') -notin 'direct', 'redirected' }
            $pool = $owner -eq $computer ? $null : [Orrery.Pool]::Of($computer)
            if (-not $FriendlyName.Where{ "$model on $owner" -like $_ }) { continue }
            [Orrery.Record]::Of('Orrery.MSFT_StorageSubSystem', "$model on $owner", [ordered]@{
                    FriendlyName = "$model on $owner"; HealthStatus = -not $isWell ? [Orrery.Record]::Unknown : $pool -and -not $pool.IsWell ? 'Warning' : 'Healthy'
                    OperationalStatus = $isWell ? 'OK' : [Orrery.Record]::Unknown; Name = $owner.FullName; Model = $model
                }, ($owner -eq $computer ? $null : $computer))
        }
    }
}

<#
.SYNOPSIS
Gets the mirrors of the pool. A cluster whose storage is a SAN has none.
#>
function Get-VirtualDisk {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [Alias('Name')] [string[]] $FriendlyName, [string[]] $UniqueId, [string[]] $HealthStatus,
        [Parameter(ValueFromPipeline)] [Alias('StoragePool', 'StorageSubSystem')] [psobject] $InputObject, [Alias('Session')] [string[]] $CimSession)
    process {
        $pools = @(Find-Pool $PSCmdlet)
        if ($pools) { Select-Fitting $PSCmdlet MSFT_VirtualDisk $pools.VirtualDisks FriendlyName, UniqueId, HealthStatus }
    }
}

<#
.SYNOPSIS
Gets a job for each mirror that is not healthy, or moves copies to new drives. It is running while the mirror is repaired, and suspended while a drive is missing.
#>
function Get-StorageJob {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [Alias('FriendlyName')] [string[]] $Name = '*', [string[]] $JobState = '*', [Alias('Session')] [string[]] $CimSession,
        [Parameter(ValueFromPipeline)] [Alias('StoragePool', 'StorageSubSystem', 'VirtualDisk')] [psobject] $InputObject)
    process {
        $mirror = $InputObject -is [Orrery.Record] -and $InputObject.Source -is [Orrery.Part] -and $InputObject.Source.Kind -eq 'volumes' ? $InputObject.Source : $null
        foreach ($job in @(Find-Pool $PSCmdlet).ForEach{ $_.Jobs }) {
            if ($Name.Where{ $job.Name -like $_ } -and $JobState.Where{ $job.JobState -like $_ } -and $mirror -in $null, $job.Source) { $job }
        }
    }
}

<#
.SYNOPSIS
Gets the primordial pool, which every host has, and the pool of its cluster.
#>
function Get-StoragePool {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [Alias('Name')] [string[]] $FriendlyName = '*', [bool[]] $IsPrimordial = ($true, $false),
        [Alias('Session')] [string[]] $CimSession, [Parameter(ValueFromPipeline)] [psobject] $InputObject)
    process {
        foreach ($computer in [Orrery.Given]::Computers($PSCmdlet)) {
            $own = [Orrery.Pool]::Of($computer)
            $primordial = [Orrery.Pool]::Primordial($own)
            foreach ($pool in $own ? ($primordial, $own.Instance) : $primordial) {
                if ($IsPrimordial -contains $pool.IsPrimordial -and $FriendlyName.Where{ $pool.FriendlyName -like $_ }) { $pool }
            }
        }
    }
}
