# The fault domains of a pool, and what changes its drives.

# The nodes and drives behind the objects that a cmdlet was given.
function Find-PoolPart([Management.Automation.PSCmdlet] $Cmdlet, [psobject[]] $Given) {
    [Orrery.Session]::Refuse($Cmdlet)
    foreach ($one in $Given) {
        $source = $one -is [Orrery.Record] ? $one.Source : $null
        if ($source -is [Orrery.FaultDomain]) { $source.Nodes }
        elseif ($source -is [Orrery.Part] -and $source.Kind -eq 'disks') { $source }
        else { [Orrery.Session]::Lack($Cmdlet, "$($Cmdlet.MyInvocation.MyCommand) of '$one', which is in no pool, is not simulated") }
    }
}

<#
.SYNOPSIS
Gets the sites, racks, nodes and drives of the pool.
#>
function Get-StorageFaultDomain {
    [CmdletBinding()]
    param([ValidateSet('StorageSite', 'StorageRack', 'StorageChassis', 'StorageScaleUnit', 'StorageEnclosure', 'PhysicalDisk')] [string] $Type,
        [string[]] $FriendlyName, [Parameter(ValueFromPipeline)] [Alias('StorageSubSystem', 'StorageFaultDomain')] [psobject] $InputObject,
        [Alias('Session')] [string[]] $CimSession)
    process {
        if ($Type -eq 'StorageEnclosure') { [Orrery.Session]::Lack($PSCmdlet, 'enclosures are not simulated') }
        $within = $InputObject -is [Orrery.Record] ? $InputObject.Source : $null
        $found = @(Find-Pool $PSCmdlet).ForEach{ $_.FaultDomains($Type, $within) }
        if ($found) { Select-Fitting $PSCmdlet MSFT_StorageFaultDomain $found FriendlyName }
    }
}

<#
.SYNOPSIS
Gets the nodes of the pool. With a drive and -PhysicallyConnected, the one that has it.
#>
function Get-StorageNode {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [string[]] $Name, [switch] $PhysicallyConnected,
        [Parameter(ValueFromPipeline)] [Alias('StorageSubSystem', 'StoragePool', 'PhysicalDisk')] [psobject] $InputObject,
        [Alias('Session')] [string[]] $CimSession)
    process {
        $found = @(Find-Pool $PSCmdlet).ForEach{ $_.StorageNodes(($PhysicallyConnected -and $InputObject ? $InputObject.Source : $null)) }
        if ($found) { Select-Fitting $PSCmdlet MSFT_StorageNode $found Name }
        else { [Orrery.Session]::Lack($PSCmdlet, 'storage nodes without a pool are not simulated') }
    }
}

<#
.SYNOPSIS
Takes a drive, or those of a fault domain, out of use. It fails while a mirror lacks a copy elsewhere.
#>
function Enable-StorageMaintenanceMode {
    [CmdletBinding()]
    param([Parameter(Mandatory, ValueFromPipeline)] [psobject] $InputObject, [bool] $ValidateVirtualDisksHealthy = $true,
        [Orrery.NotSimulated()] [switch] $IgnoreDetachedVirtualDisks, [Alias('Session')] [string] $CimSession)
    process {
        if (-not $ValidateVirtualDisksHealthy) { [Orrery.Session]::Lack($PSCmdlet, 'maintenance without regard to the mirrors is not simulated') }
        $item = @{ disks = @((Find-PoolPart $PSCmdlet $InputObject).Key) }
        [void] (Invoke-OrreryOrder $PSCmdlet "put $InputObject into maintenance mode" @{ 'storage-maintenance' = $item })
    }
}

<#
.SYNOPSIS
Puts drives back into use. A repair follows.
#>
function Disable-StorageMaintenanceMode {
    [CmdletBinding()]
    param([Parameter(Mandatory, ValueFromPipeline)] [psobject] $InputObject, [Alias('Session')] [string] $CimSession)
    process {
        $item = @{ disks = @((Find-PoolPart $PSCmdlet $InputObject).Key); enable = $false }
        [void] (Invoke-OrreryOrder $PSCmdlet "end the maintenance mode of $InputObject" @{ 'storage-maintenance' = $item })
    }
}

<#
.SYNOPSIS
Adds drives that the scenario names under `added-later`, and that Get-PhysicalDisk shows with CanPool.
#>
function Add-PhysicalDisk {
    [CmdletBinding(SupportsShouldProcess)]
    param([Parameter(Position = 0, ValueFromPipeline)] [Alias('StoragePool')] [psobject] $InputObject, [string] $StoragePoolFriendlyName = '*',
        [Parameter(Mandatory)] [psobject[]] $PhysicalDisks, [Orrery.NotSimulated()] [string] $Usage, [Alias('Session')] [string] $CimSession)
    process {
        $drives = @(Find-PoolPart $PSCmdlet $PhysicalDisks)
        $name = [Orrery.Pool]::Of($drives[0]).Instance.FriendlyName
        if ($name -notlike $StoragePoolFriendlyName) {
            [Orrery.Session]::Fail($PSCmdlet, "No MSFT_StoragePool has the FriendlyName '$StoragePoolFriendlyName'.", $StoragePoolFriendlyName, 'ObjectNotFound')
        } elseif ([Orrery.Session]::Should($PSCmdlet, $name)) {
            [void] (Invoke-OrreryOrder $PSCmdlet "add drives to $name" @{ 'add-to-pool' = @{ disks = @($drives.Key) } })
        }
    }
}
