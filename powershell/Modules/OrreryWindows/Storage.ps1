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

# Their instances of a class that fit the given parameters, each of which is named after a property.
# As in Windows, a value that is no pattern and fits none is an error.
function Select-Instance([Management.Automation.PSCmdlet] $Cmdlet, [string] $Class, [Orrery.Disk[]] $Disks, [string[]] $Filters) {
    $given = $Cmdlet.MyInvocation.BoundParameters
    $instances = @(foreach ($disk in $Disks) {
            $instance = $disk.As($Class)
            if (-not $instance) { continue }
            if ($given.ContainsKey('CimSession')) { $instance.PSObject.Properties.Add([psnoteproperty]::new('PSComputerName', $disk.Computer.Name)) }
            $instance
        })
    foreach ($name in $Filters.Where{ $given.ContainsKey($_) }) {
        $instances = @(foreach ($wanted in [Orrery.Given]::Texts($Cmdlet, $name)) {
                $fitting = $instances.Where{ [Orrery.World]::Fits($wanted, "$($_.$name)") }
                if ($Disks -and -not $fitting -and $wanted -notmatch '\*') { [Orrery.Session]::Fail($Cmdlet, "No $Class has the $name '$wanted'.", $wanted, 'ObjectNotFound') }
                $fitting
            })
    }
    $instances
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
Gets the same disks as drives. None is in a pool.
#>
function Get-PhysicalDisk {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [string[]] $FriendlyName, [string[]] $SerialNumber, [Alias('Id')] [string[]] $UniqueId, [string[]] $HealthStatus,
        [bool] $CanPool, [Parameter(ValueFromPipeline)] [Alias('StorageSubSystem')] [ValidateNotNull()] [psobject] $InputObject,
        [Alias('Session')] [ValidateNotNullOrEmpty()] [string[]] $CimSession, [int] $ThrottleLimit)
    process { Select-Instance $PSCmdlet MSFT_PhysicalDisk (Find-Disk $PSCmdlet) FriendlyName, SerialNumber, UniqueId, HealthStatus, CanPool }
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
            if (-not $FriendlyName.Where{ "$model on $owner" -like $_ }) { continue }
            [Orrery.Record]::Of('Orrery.MSFT_StorageSubSystem', "$model on $owner", [ordered]@{
                    FriendlyName = "$model on $owner"; HealthStatus = $isWell ? 'Healthy' : [Orrery.Record]::Unknown
                    OperationalStatus = $isWell ? 'OK' : [Orrery.Record]::Unknown; Name = $owner.FullName; Model = $model
                }, ($owner -eq $computer ? $null : $computer))
        }
    }
}

<#
.SYNOPSIS
Gets nothing, as on any cluster whose storage is a SAN: it has no Storage Spaces, and no jobs that repair them.
#>
function Get-StorageJob {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [Alias('FriendlyName')] [string[]] $Name, [Alias('Session')] [string[]] $CimSession,
        [Parameter(ValueFromPipeline)] [psobject] $InputObject)
    process { [void] [Orrery.Given]::Computers($PSCmdlet) }
}

Set-Alias Get-VirtualDisk Get-StorageJob

<#
.SYNOPSIS
Gets the primordial pool, which every host has. There is no other.
#>
function Get-StoragePool {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [Alias('Name')] [string[]] $FriendlyName = '*', [bool[]] $IsPrimordial = $true,
        [Alias('Session')] [string[]] $CimSession, [Parameter(ValueFromPipeline)] [psobject] $InputObject)
    process {
        foreach ($computer in [Orrery.Given]::Computers($PSCmdlet).Where{ $IsPrimordial -contains $true -and $FriendlyName.Where{ 'Primordial' -like $_ } }) {
            New-OrreryRecord Orrery.MSFT_StoragePool Primordial ([ordered]@{
                    FriendlyName = 'Primordial'; OperationalStatus = 'OK'; HealthStatus = 'Healthy'; IsPrimordial = $true; IsReadOnly = $false
                })
        }
    }
}
