# The cmdlets that move, start and stop groups, resources and shared volumes.
using namespace Microsoft.FailoverClusters.PowerShell

# Returns whether the cmdlet was given a target. Without one it would act on every object.
function Test-Subject([Management.Automation.PSCmdlet] $Cmdlet) {
    $given = $Cmdlet.MyInvocation.BoundParameters
    $named = $given.ContainsKey('Name') -or $given.ContainsKey('VMId') -or
        ($given.ContainsKey('InputObject') -and $given.InputObject -isnot [Cluster])
    if (-not $named) { [Orrery.Session]::Fail($Cmdlet, 'Give -Name or -InputObject.') }
    $named
}

# Returns the timeline item that moves a VM's group in the way that the cluster would choose.
function Get-MoveItem([ClusterGroup] $Group, [ClusterNode] $Target, [VmMigrationType] $Type) {
    $vm = $Group.Part.Key
    if ($Group.State -ne 'Online' -or $Type -notin 'Live', 'Quick') {
        return @{ 'fail-over' = $Target ? @{ vm = $vm; to = $Target.Part.Key } : $vm; title = "the move of $Group" }
    }
    if (-not $Target) { return @{ 'move-vm' = $vm } }
    @{ ($Type -eq 'Live' ? 'live-migrate' : 'quick-migrate') = @{ vm = $vm; to = $Target.Part.Key } }
}

function Move-Group([Management.Automation.PSCmdlet] $Cmdlet, [ClusterGroup] $Group, [VmMigrationType] $Type, [int] $Wait) {
    $isNamed = [bool] [Orrery.Given]::Value($Cmdlet, 'Node')
    $targets = @([Find]::Members($Cmdlet, $Group.Cluster, 'Node').Where{ $isNamed -or ($_.State -eq 'Up' -and $_ -ne $Group.OwnerNode) })
    if ($isNamed -and -not $targets) { return }
    $owners = $Group.IsCoreGroup ? @() : $Group.Part.Texts('failover.possible-owners')
    $targets = @($targets.Where{ $isNamed -or -not $owners -or $owners -contains $_.Part.Key })
    $why = if (-not $targets) { 'no other node is up' }
    elseif ($Group.Move) { 'it is moving already' }
    elseif ($Type -eq 'Live' -and $Group.State -eq 'Online' -and $Group.Part.Text('migration') -eq 'quick') { 'it moves only by quick migration' }
    elseif ($owners -and $owners -notcontains $targets[0].Part.Key) { "$($targets[0]) is no possible owner" }
    elseif ($isNamed -and $Group.State -eq 'Online' -and -not $Group.IsCoreGroup -and -not [Microsoft.HyperV.PowerShell.DvdDrive]::HasDevices($targets[0].Part, $Group.Part)) {
        "$($targets[0]) lacks its devices or its local ISO image"
    }
    elseif ($targets[0] -eq $Group.OwnerNode) { if ($Type -eq 'Live') { "it is on $($targets[0]) already" } else { return $Group } }
    elseif ($targets[0].State -ne 'Up') { "$($targets[0]) is $("$($targets[0].State)".ToLower())" }
    if ($why) { return [Orrery.Session]::Fail($Cmdlet, "Could not move ${Group}: $why.", $Group) }
    if ($Group.IsCoreGroup) {
        $Group.GiveTo($targets[0])
        return $Group
    }
    if ($Type -eq 'TurnOff') { [Microsoft.HyperV.PowerShell.VirtualMachine]::Of($Group.Part).CheckTurnOff() }
    $target = if ($isNamed -or $Type -eq 'Quick') { $targets | Sort-Object { $_.Part.FreeMemory } -Descending -Top 1 }
    $order = [Orrery.Order]::new((Get-MoveItem $Group $target $Type))
    if ($order.Complete($Cmdlet, "move $Group", $Wait)) {
        if ($order.HasEnded) { [Orrery.Session]::Sleep([timespan]::FromMilliseconds(100)) } # All nodes learn of the move meanwhile.
        $Group
    }
}

<#
.SYNOPSIS
Moves a clustered VM, by live migration unless -MigrationType says otherwise.
.DESCRIPTION
Without -Node the cluster chooses. -Wait is in seconds; with 0 the cmdlet returns at once, and the
group is Pending until the move has ended.
.EXAMPLE
Get-ClusterNode hv1 | Get-ClusterGroup | Where-Object GroupType -eq VirtualMachine | Move-ClusterVirtualMachineRole
#>
function Move-ClusterVirtualMachineRole {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [ValidateNotNullOrEmpty()] [string] $Name,
        [Parameter(Position = 1)] [ValidateNotNullOrEmpty()] [string] $Node, [switch] $Cancel, [VmMigrationType] $MigrationType = 'Live',
        [switch] $IgnoreLocked, [string] $Reason, [Orrery.NotSimulated()] [switch] $IgnoreAffinityRule,
        [Parameter(ValueFromPipelineByPropertyName)] [guid] $VMId, [int] $Wait = -1,
        [Parameter(ValueFromPipeline)] [ValidateNotNull()] [psobject] $InputObject, [ValidateNotNullOrEmpty()] [string] $Cluster)
    process {
        if (-not (Test-Subject $PSCmdlet)) { return }
        foreach ($group in [Find]::Groups($PSCmdlet)) {
            if ($group.IsCoreGroup) {
                [Orrery.Session]::Fail($PSCmdlet, "Could not move ${group}: it has no virtual machine.", $group)
            } elseif (-not $Cancel) {
                Move-Group $PSCmdlet $group $MigrationType $Wait
            } elseif (-not ($move = $group.Move)) {
                if ($group.State -eq 'Pending') { [Orrery.Session]::Lack($PSCmdlet, "cancelling a move of $group that a drain or the cluster has begun is not simulated") }
                [Orrery.Session]::Fail($PSCmdlet, "Could not cancel: no move of $group is under way.", $group)
            } elseif (Invoke-OrreryOrder $PSCmdlet "cancel the move of $group" @{ cancel = $move.GivenName }) {
                [void] $move.Wait($Wait)
                $group
            }
        }
    }
}

<#
.SYNOPSIS
Moves a group to another node. A VM that runs is saved, shut down or turned off for that, as its `offline-action` says.
#>
function Move-ClusterGroup {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [ValidateNotNullOrEmpty()] [string] $Name,
        [Parameter(Position = 1)] [ValidateNotNullOrEmpty()] [string] $Node, [switch] $IgnoreLocked, [string] $Reason,
        [Orrery.NotSimulated()] [switch] $IgnoreAffinityRule, [int] $Wait = -1,
        [Parameter(ValueFromPipeline)] [ValidateNotNull()] [psobject] $InputObject, [ValidateNotNullOrEmpty()] [string] $Cluster)
    process {
        if (-not (Test-Subject $PSCmdlet)) { return }
        foreach ($group in [Find]::Groups($PSCmdlet)) {
            $action = $group.IsCoreGroup ? 'save' : $group.Part.Text('failover.offline-action')
            if (-not $group.IsCoreGroup -and $action -eq 'save' -and $group.Part.Text('migration') -eq 'none') { $action = 'shut-down' }
            Move-Group $PSCmdlet $group (@{ save = 'Quick'; 'shut-down' = 'Shutdown'; 'turn-off' = 'TurnOff' }[$action]) $Wait
        }
    }
}

# Takes a shared volume online or offline. VMs cannot access an offline volume.
function Switch-Volume([Management.Automation.PSCmdlet] $Cmdlet, [ClusterSharedVolume] $Volume, [bool] $On, [int] $Wait) {
    if (-not $On -and $Volume.HasRunningVm()) {
        [Orrery.Session]::Lack($Cmdlet, "it is not simulated that stopping '$Volume' makes its running VMs fail")
    }
    $item = @{ maintenance = @{ volume = $Volume.Part.Key; enable = -not $On }; title = "bringing $Volume $($On ? 'online' : 'offline')" }
    if (Invoke-OrreryOrder $Cmdlet "bring $Volume $($On ? 'online' : 'offline')" $item $Wait) {
        [void] ($On ? [ClusterSharedVolume]::Stopped.Remove($Volume.Part) : [ClusterSharedVolume]::Stopped.Add($Volume.Part))
        if ($On) { [void] [Orrery.Session]::Await($Cmdlet, "$Volume to be online", "$($Volume.Part.Key).state != maintenance", ($Wait -ge 0 ? $Wait : 60)) }
        $Volume
    }
}

# Switches the VM of each group or resource on or off.
function Switch-Role([Management.Automation.PSCmdlet] $Cmdlet, [ClusterObject[]] $Roles, [bool] $On, [int] $Wait) {
    foreach ($role in $Roles) {
        if ($role -is [ClusterSharedVolume] -and (-not $On -or $role.State -eq 'Offline')) { Switch-Volume $Cmdlet $role $On $Wait; continue }
        $vm = $role.Part
        if ($vm.Kind -ne 'vms' -or ($role -is [ClusterResource] -and $role.ResourceType.Name -ne 'Virtual Machine')) {
            if ($On -and $role.State -ne 'Failed') { $role; continue }
            [Orrery.Session]::Lack($Cmdlet, "starting and stopping '$role' is not simulated")
        }
        $goal = $On ? 'online' : 'offline'
        $item = @{ power = @{ machine = $vm.Key; do = $On ? 'power-on' : 'power-off' } }
        $machine = [Microsoft.HyperV.PowerShell.VirtualMachine]::new($vm, 0)
        if ($On -and -not $machine.MayStart) { [Orrery.Session]::Fail($Cmdlet, "Could not bring $role online: its replication does not allow that.", $role); continue }
        if (-not $machine.IsActive) { $role; continue }
        [void] [Microsoft.HyperV.PowerShell.Replica]::Unstarted.Remove($vm)
        if ($vm.Word('group') -ne $goal) {
            if ($On) { $machine.CheckStart() }
            if (-not ($order = Invoke-OrreryOrder $Cmdlet "bring $role $goal" ($item + @{ title = "bringing $role $goal" }) $Wait)) { continue }
            if (-not $On) { $machine.TakeOffline($order) }
        }
        $limit = $Wait -ge 0 ? $Wait : 600
        if ([Orrery.Session]::Await($Cmdlet, "$role to be $goal", "$($vm.Key).group == $goal", $limit) -or $Wait -ge 0) { $role }
        else { [Orrery.Session]::Fail($Cmdlet, "Could not bring $role ${goal}: it is still $($vm.Word('group')).", $role) }
    }
}

<#
.SYNOPSIS
Starts the VM of a group, and waits until its guest has booted.
#>
function Start-ClusterGroup {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [ValidateNotNullOrEmpty()] [string] $Name, [switch] $IgnoreLocked, [string] $Reason,
        [Orrery.NotSimulated()] [switch] $IgnoreAffinityRule, [Orrery.NotSimulated()] [switch] $ChooseBestNode, [int] $Wait = -1,
        [Parameter(ValueFromPipeline)] [ValidateNotNull()] [psobject] $InputObject, [ValidateNotNullOrEmpty()] [string] $Cluster)
    process { if (Test-Subject $PSCmdlet) { Switch-Role $PSCmdlet ([Find]::Groups($PSCmdlet)) $true $Wait } }
}

<#
.SYNOPSIS
Takes the VM of a group offline. One whose `offline-action` is `save` then shows as Saved, and to start it again is a need.
#>
function Stop-ClusterGroup {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [ValidateNotNullOrEmpty()] [string] $Name, [switch] $IgnoreLocked, [string] $Reason, [int] $Wait = -1,
        [Parameter(ValueFromPipeline)] [ValidateNotNull()] [psobject] $InputObject, [ValidateNotNullOrEmpty()] [string] $Cluster)
    process { if (Test-Subject $PSCmdlet) { Switch-Role $PSCmdlet ([Find]::Groups($PSCmdlet)) $false $Wait } }
}

# Returns the resources or the shared volume that a cmdlet selects.
function Find-Resource([Management.Automation.PSCmdlet] $Cmdlet) {
    $given = [Orrery.Given]::Value($Cmdlet, 'InputObject')
    $name = [Orrery.Given]::Value($Cmdlet, 'Name')
    $isVolume = $given -is [ClusterSharedVolume] -or ($name -and [Orrery.World]::Volumes.Where{ $_.Name -eq $name })
    $isVolume ? [Find]::Volumes($Cmdlet) : [Find]::Resources($Cmdlet)
}

<#
.SYNOPSIS
Starts a VM by its resource of the type Virtual Machine, or a shared volume. Other resources are online unless they have failed.
#>
function Start-ClusterResource {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [ValidateNotNullOrEmpty()] [string] $Name, [switch] $IgnoreLocked, [string] $Reason,
        [Orrery.NotSimulated()] [switch] $IgnoreAffinityRule, [Orrery.NotSimulated()] [switch] $ChooseBestNode, [int] $Wait = -1,
        [Parameter(ValueFromPipeline)] [ValidateNotNull()] [psobject] $InputObject, [ValidateNotNullOrEmpty()] [string] $Cluster)
    process { if (Test-Subject $PSCmdlet) { Switch-Role $PSCmdlet @(Find-Resource $PSCmdlet) $true $Wait } }
}

<#
.SYNOPSIS
Takes a VM offline by its resource of the type Virtual Machine, as Stop-ClusterGroup does; or a shared volume without running VMs.
#>
function Stop-ClusterResource {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [ValidateNotNullOrEmpty()] [string] $Name, [switch] $IgnoreLocked, [string] $Reason, [int] $Wait = -1,
        [Parameter(ValueFromPipeline)] [ValidateNotNull()] [psobject] $InputObject, [ValidateNotNullOrEmpty()] [string] $Cluster)
    process { if (Test-Subject $PSCmdlet) { Switch-Role $PSCmdlet @(Find-Resource $PSCmdlet) $false $Wait } }
}

<#
.SYNOPSIS
Makes another node the coordinator of a shared volume. No VM moves.
#>
function Move-ClusterSharedVolume {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [ValidateNotNullOrEmpty()] [string] $Name,
        [Parameter(Position = 1)] [ValidateNotNullOrEmpty()] [string] $Node, [string] $Reason, [int] $Wait = -1,
        [Parameter(ValueFromPipeline)] [ValidateNotNull()] [psobject] $InputObject, [ValidateNotNullOrEmpty()] [string] $Cluster)
    process {
        if (-not (Test-Subject $PSCmdlet)) { return }
        foreach ($volume in [Find]::Volumes($PSCmdlet)) {
            $item = @{ volume = $volume.Part.Key }
            if ($Node) {
                $target = [Find]::Members($PSCmdlet, $volume.Cluster, 'Node')
                if (-not $target) { continue }
                if ($target[0] -eq $volume.OwnerNode) { $volume; continue }
                $item.to = $target[0].Part.Key
            }
            if (Invoke-OrreryOrder $PSCmdlet "move $volume" @{ 'move-volume' = $item } $Wait) { $volume }
        }
    }
}

# Returns the shared volumes that a cmdlet selects. -VolumeName takes a path or a GUID.
function Find-Volume([Management.Automation.PSCmdlet] $Cmdlet) {
    $given = [Orrery.Given]::Value($Cmdlet, 'InputObject')
    $name = [Orrery.Given]::Value($Cmdlet, 'Name')
    if ($given -is [ClusterResource] -or ($name -like 'Cluster Disk *' -and -not [Orrery.World]::Volumes.Where{ $_.Name -like $name })) {
        [Orrery.Session]::Lack($Cmdlet, "the maintenance of '$($name ?? $given)', which is no shared volume, is not simulated")
    }
    if (-not $Cmdlet.MyInvocation.BoundParameters.ContainsKey('VolumeName')) { return (Test-Subject $Cmdlet) ? [Find]::Volumes($Cmdlet) : @() }
    $path = "$([Orrery.Given]::Value($Cmdlet, 'VolumeName'))".TrimEnd('\')
    $found = [Find]::Volumes($Cmdlet).Where{ $path -in $_.SharedVolumeInfo[0].FriendlyVolumeName, $_.SharedVolumeInfo[0].Partition.Name.TrimEnd('\') }
    if ($found) { $found } else { [Orrery.Session]::Fail($Cmdlet, "The volume '$path' was not found.", $path) }
}

<#
.SYNOPSIS
Puts a shared volume into maintenance mode, or with -RedirectedAccess into redirected access.
#>
function Suspend-ClusterResource {
    [CmdletBinding(SupportsShouldProcess)]
    param([Parameter(Position = 0)] [ValidateNotNullOrEmpty()] [string] $Name, [string] $VolumeName,
        [Alias('FileSystemRedirectedAccess')] [switch] $RedirectedAccess, [switch] $Force,
        [Parameter(ValueFromPipeline)] [ValidateNotNull()] [psobject] $InputObject, [ValidateNotNullOrEmpty()] [string] $Cluster)
    process {
        foreach ($volume in @(Find-Volume $PSCmdlet).Where{ [Orrery.Session]::Should($PSCmdlet, $_.Name) }) {
            if (-not $RedirectedAccess -and $volume.HasRunningVm()) {
                [Orrery.Session]::Lack($PSCmdlet, "it is not simulated that the maintenance of '$volume' takes its running VMs offline")
            }
            $action = $RedirectedAccess ? 'redirect' : 'maintenance'
            if (Invoke-OrreryOrder $PSCmdlet "suspend $volume" @{ $action = @{ volume = $volume.Part.Key } }) { $volume }
        }
    }
}

<#
.SYNOPSIS
Ends the maintenance mode or the redirected access of a shared volume.
#>
function Resume-ClusterResource {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [ValidateNotNullOrEmpty()] [string] $Name, [string] $VolumeName,
        [Parameter(ValueFromPipeline)] [ValidateNotNull()] [psobject] $InputObject, [ValidateNotNullOrEmpty()] [string] $Cluster)
    process {
        foreach ($volume in Find-Volume $PSCmdlet) {
            $action = $volume.Part.Word('state') -eq 'maintenance' ? 'maintenance' : 'redirect'
            if (Invoke-OrreryOrder $PSCmdlet "resume $volume" @{ $action = @{ volume = $volume.Part.Key; enable = $false } }) { $volume }
        }
    }
}

<#
.SYNOPSIS
Returns the configuration resource of a VM, which in the simulation is always up to date.
#>
function Update-ClusterVirtualMachineConfiguration {
    [CmdletBinding()]
    param([Parameter(Position = 0)] [ValidateNotNullOrEmpty()] [string] $Name, [Parameter(ValueFromPipelineByPropertyName)] [guid] $VMId,
        [Parameter(ValueFromPipeline)] [ValidateNotNull()] [psobject] $InputObject, [ValidateNotNullOrEmpty()] [string] $Cluster)
    process { if (Test-Subject $PSCmdlet) { [Find]::Resources($PSCmdlet).ForEach{ [Find]::ResourcesOf($_.OwnerGroup)[-1] } | Select-Object -Unique } }
}
