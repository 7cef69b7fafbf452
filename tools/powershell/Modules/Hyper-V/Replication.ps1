# Hyper-V Replica. The scenario decides which VMs are replicated, and where to.
using namespace Microsoft.HyperV.PowerShell

# Returns the cmdlet's VMs that have a replica. Naming a VM without one is an error.
# A wildcard selects only the VMs whose replication state matches -States.
function Find-Replicated([Management.Automation.PSCmdlet] $Cmdlet, [string] $States = '') {
    $isNamed = [Orrery.Given]::Texts($Cmdlet, 'VMName') -notmatch '[*?]' -or [Orrery.Given]::Values($Cmdlet, 'VM')
    if ([Orrery.Given]::Value($Cmdlet, 'ReplicationRelationshipType') -eq 'Extended') {
        [Orrery.Session]::Lack($Cmdlet, "$($Cmdlet.MyInvocation.MyCommand) -ReplicationRelationshipType Extended is not simulated")
    }
    foreach ($vm in [FindVM]::All($Cmdlet).Where{ -not $_.IsTest }) {
        if ($vm.ReplicationMode -ne 'None') { if ($isNamed -or "$($vm.ReplicationState)$($vm.TestCopy ? ' Tested' : '')" -match $States) { $vm } }
        elseif ($isNamed) { [Orrery.Session]::Fail($Cmdlet, "Replication is not enabled for $vm.", $vm) }
    }
}

function Select-Replication([Management.Automation.PSCmdlet] $Cmdlet) {
    if ([Orrery.Given]::Value($Cmdlet, 'ReplicationMode') -eq 'TestReplica') {
        [Orrery.Needs]::Assume('-ReplicationMode TestReplica is not simulated: test copies are not listed')
    }
    $filters = @($Cmdlet.MyInvocation.BoundParameters.GetEnumerator().Where{ $_.Key -match '^Replication|ServerName$' })
    foreach ($vm in Find-Replicated $Cmdlet) {
        $replication = [VMReplication]::new($vm)
        $misfits = $filters.Where{ $replication.($_.Key) -ne ($_.Key -like '*ServerName' ? ([Orrery.World]::Computer($_.Value))?.FullName : $_.Value) }
        if (-not $misfits) { $replication }
    }
}

<#
.SYNOPSIS
Gets the replication of the VMs on a host: its state, health, servers and settings.
#>
function Get-VMReplication {
    [CmdletBinding(DefaultParameterSetName = 'Name')]
    param([Parameter(ParameterSetName = 'Name', Position = 0, ValueFromPipeline)]
        [Alias('Name')] [ValidateNotNullOrEmpty()] [string[]] $VMName,
        [Parameter(ParameterSetName = 'VM', Mandatory, Position = 0, ValueFromPipeline)] [VirtualMachine[]] $VM,
        [Alias('ReplicaServer')] [string] $ReplicaServerName, [Alias('PrimaryServer')] [string] $PrimaryServerName,
        [Alias('State')] [VMReplicationState] $ReplicationState, [Alias('Health')] [VMReplicationHealthState] $ReplicationHealth,
        [Alias('Mode')] [VMReplicationMode] $ReplicationMode,
        [Alias('Relationship')] [VMReplicationRelationshipType] $ReplicationRelationshipType, [Orrery.NotSimulated()] [string] $TrustGroup,
        [ValidateNotNullOrEmpty()] [string[]] $ComputerName, [string[]] $CimSession, [pscredential[]] $Credential)
    process { Select-Replication $PSCmdlet }
}

<#
.SYNOPSIS
Gets the statistics of replication since the start of the run: cycles, sizes and latencies.
#>
function Measure-VMReplication {
    [CmdletBinding(DefaultParameterSetName = 'Name')]
    param([Parameter(ParameterSetName = 'Name', Position = 0, ValueFromPipeline)]
        [Alias('Name')] [ValidateNotNullOrEmpty()] [string[]] $VMName,
        [Parameter(ParameterSetName = 'VM', Mandatory, Position = 0, ValueFromPipeline)] [VirtualMachine[]] $VM,
        [Alias('ReplicaServer')] [string] $ReplicaServerName, [Alias('PrimaryServer')] [string] $PrimaryServerName,
        [Alias('State')] [VMReplicationState] $ReplicationState, [Alias('Health')] [VMReplicationHealthState] $ReplicationHealth,
        [Alias('Mode')] [VMReplicationMode] $ReplicationMode,
        [Alias('Relationship')] [VMReplicationRelationshipType] $ReplicationRelationshipType, [Orrery.NotSimulated()] [string] $TrustGroup,
        [ValidateNotNullOrEmpty()] [string[]] $ComputerName, [string[]] $CimSession, [pscredential[]] $Credential)
    process {
        foreach ($replication in Select-Replication $PSCmdlet) {
            $replication.PSObject.TypeNames.Insert(0, 'Microsoft.HyperV.PowerShell.VMReplicationHealth')
            $replication
        }
    }
}

function Invoke-Replicate([Management.Automation.PSCmdlet] $Cmdlet, [string] $Do, [string] $States = '') {
    foreach ($vm in (Find-Replicated $Cmdlet $States | Where-Object { [Orrery.Session]::Should($Cmdlet, $_.Name) })) {
        $item = @{ vm = $vm.Part.Key; do = $Do }
        if ($Do -in 'pause', 'resume' -and $vm.ReplicationMode -eq 'Replica') { $item.side = 'replica' }
        $server = [Orrery.Given]::Value($Cmdlet, 'ReplicaServerName')
        if ($server -and [Orrery.World]::Computer($server) -notin $vm.OtherHost, $null -and [Orrery.World]::Computer($server).Cluster -notin @($vm.OtherHost.Cluster).Where{ $_ }) {
            [Orrery.Session]::Lack($Cmdlet, "replication to $server is not in the scenario")
        }
        if ($server -and -not [Orrery.World]::Computer($server)) { [Orrery.Needs]::Assume("-ReplicaServerName $server is taken for $($vm.OtherHost)") }
        if ($vm.IsThird) { [Orrery.Session]::Lack($Cmdlet, 'orders to an extended replica are not simulated') }
        if ($Do -eq 'reverse' -and -not $vm.IsActive) { [Orrery.Session]::Fail($Cmdlet, "Could not reverse the replication of ${vm}: it has not failed over to $($vm.ComputerName).", $vm); continue }
        if ($Do -eq 'reverse') {
            [void] [Replica]::Uncompleted.Remove($vm.Part)
            if ([Replica]::Marked.Contains($vm.Part)) {
                # The first copy waits for Start-VMInitialReplication.
                if (-not (Invoke-OrreryOrder $Cmdlet "reverse the replication of $vm" @{ replicate = $item })) { continue }
                [void] [Replica]::Marked.Remove($vm.Part)
                [void] [Replica]::Unseeded.Add($vm.Part)
                $item = @{ vm = $vm.Part.Key; do = 'pause' }
            } elseif ([Replica]::WasUnplanned($vm.Part)) {
                [Orrery.Needs]::Assume('Set-VMReplication -Reverse goes on at once; after an unplanned failover, Windows needs -AsReplica on the former primary first, and Start-VMInitialReplication afterwards')
            }
        }
        if ($Do -eq 'resync') {
            # A `resume` follows, because `resync` alone waits for the time window of automatic resynchronisation.
            if ($vm.ReplicationState -notlike '*Resynchroniz*' -and -not (Invoke-OrreryOrder $Cmdlet "resynchronise $vm" @{ replicate = $item })) { continue }
            $item = @{ vm = $vm.Part.Key; do = 'resume' }
        }
        Complete-OrreryOrder $Cmdlet "$Do the replication of $vm" ([Orrery.Order]::new(@{ replicate = $item })) ([VMReplication]::new($vm))
    }
}

<#
.SYNOPSIS
Pauses the replication of a VM. Its log grows meanwhile.
#>
function Suspend-VMReplication {
    [CmdletBinding(SupportsShouldProcess, DefaultParameterSetName = 'Name')]
    param([Parameter(ParameterSetName = 'Name', Mandatory, Position = 0, ValueFromPipeline)] [Alias('Name')] [string[]] $VMName,
        [Parameter(ParameterSetName = 'VM', Mandatory, Position = 0, ValueFromPipeline)] [Alias('VMReplication')] [Orrery.Shown[]] $VM,
        [Alias('Relationship')] [VMReplicationRelationshipType] $ReplicationRelationshipType,
        [switch] $Passthru, [ValidateNotNullOrEmpty()] [string[]] $ComputerName, [string[]] $CimSession, [pscredential[]] $Credential)
    process { Invoke-Replicate $PSCmdlet pause }
}

<#
.SYNOPSIS
Resumes the replication of a VM. With -Resynchronize the disks of both sides are compared.
#>
function Resume-VMReplication {
    [CmdletBinding(SupportsShouldProcess, DefaultParameterSetName = 'Name')]
    param([Parameter(ParameterSetName = 'Name', Mandatory, Position = 0, ValueFromPipeline)] [Alias('Name')] [string[]] $VMName,
        [Parameter(ParameterSetName = 'VM', Mandatory, Position = 0, ValueFromPipeline)] [Alias('VMReplication')] [Orrery.Shown[]] $VM,
        [Alias('Relationship')] [VMReplicationRelationshipType] $ReplicationRelationshipType, [Alias('Resync')] [switch] $Resynchronize,
        [Orrery.NoEffect()] [switch] $Continue, [Alias('ResyncStart')] [Orrery.NotSimulated()] [datetime] $ResynchronizeStartTime, [switch] $AsJob,
        [switch] $Passthru, [ValidateNotNullOrEmpty()] [string[]] $ComputerName, [string[]] $CimSession, [pscredential[]] $Credential)
    process { Invoke-Replicate $PSCmdlet ($Resynchronize ? 'resync' : 'resume') ($Resynchronize ? '' : 'Suspended|Error|WaitingForStartResynchronize') }
}

<#
.SYNOPSIS
Counts cycles, missed cycles and errors from now on. Sizes and latencies are needs from then on.
#>
function Reset-VMReplicationStatistics {
    [CmdletBinding(SupportsShouldProcess, DefaultParameterSetName = 'Name')]
    param([Parameter(ParameterSetName = 'Name', Mandatory, Position = 0, ValueFromPipeline)] [Alias('Name')] [string[]] $VMName,
        [Parameter(ParameterSetName = 'VM', Mandatory, Position = 0, ValueFromPipeline)] [Alias('VMReplication')] [Orrery.Shown[]] $VM,
        [Alias('Relationship')] [VMReplicationRelationshipType] $ReplicationRelationshipType,
        [switch] $Passthru, [ValidateNotNullOrEmpty()] [string[]] $ComputerName, [string[]] $CimSession, [pscredential[]] $Credential)
    process {
        foreach ($one in (Find-Replicated $PSCmdlet | Where-Object { [Orrery.Session]::Should($PSCmdlet, $_.Name) })) {
            $replication = [VMReplication]::new($one)
            $replication.ResetCounts()
            if ($replication.Health -eq 'Warning') { [void] [Orrery.Needs]::Add('clearing the warning of a replication is not simulated') }
            if ($Passthru) { $replication }
        }
    }
}

<#
.SYNOPSIS
Tells whether a host accepts replicas: it does if it takes part in a replication.
#>
function Get-VMReplicationServer {
    [CmdletBinding()]
    param([Parameter(Position = 0, ValueFromPipeline)] [ValidateNotNullOrEmpty()] [string[]] $ComputerName, [string[]] $CimSession,
        [Parameter(Position = 1)] [pscredential[]] $Credential)
    process {
        foreach ($node in [Orrery.Given]::Computers($PSCmdlet)) {
            $hosts = $node.Cluster ? $node.Cluster.Texts('nodes').ForEach{ [Orrery.World]::Get($_) } : @($node)
            $enabled = [bool] $hosts.ForEach{ [FindVM]::On($_) }.Where{ $_.ReplicationMode -ne 'None' }
            New-OrreryRecord Microsoft.HyperV.PowerShell.VMReplicationServer $node.Name ([ordered]@{
                    ComputerName = $node.Name; ReplicationEnabled = $enabled; RepEnabled = $enabled; ReplicationAllowedFromAnyServer = $enabled
                    AllowedAuthenticationType = 'Kerberos'; KerberosAuthenticationPort = 80; CertificateAuthenticationPort = 443
                    DefaultStorageLocation = 'C:\Hyper-V'; MonitoringInterval = [timespan]::FromHours(12); OperationalStatus = @('Ok')
                })
        }
    }
}

<#
.SYNOPSIS
Starts a first copy that the scenario has put off, or that follows Set-VMReplication -AsReplica and -Reverse.
#>
function Start-VMInitialReplication {
    [CmdletBinding(SupportsShouldProcess, DefaultParameterSetName = 'Name')]
    param([Parameter(ParameterSetName = 'Name', Mandatory, Position = 0, ValueFromPipeline)] [Alias('Name')] [string[]] $VMName,
        [Parameter(ParameterSetName = 'VM', Mandatory, Position = 0, ValueFromPipeline)] [Alias('VMReplication')] [Orrery.Shown[]] $VM,
        [Alias('IRLoc')] [Orrery.NotSimulated()] [string] $DestinationPath,
        [Alias('IRTime')] [Orrery.NotSimulated()] [datetime] $InitialReplicationStartTime, [Orrery.NotSimulated()] [switch] $UseBackup,
        [switch] $AsJob, [switch] $Passthru, [ValidateNotNullOrEmpty()] [string[]] $ComputerName, [string[]] $CimSession,
        [pscredential[]] $Credential)
    process {
        foreach ($one in (Find-Replicated $PSCmdlet ReadyForInitialReplication | Where-Object { [Orrery.Session]::Should($PSCmdlet, $_.Name) })) {
            if ($one.ReplicationState -ne 'ReadyForInitialReplication') {
                [Orrery.Session]::Fail($PSCmdlet, "Could not start the first copy of ${one}: its replication is in the state $($one.ReplicationState).", $one)
                continue
            }
            [void] [Replica]::Unseeded.Remove($one.Part)
            Complete-OrreryOrder $PSCmdlet "start the first copy of $one" ([Orrery.Order]::new(@{ replicate = @{ vm = $one.Part.Key; do = 'resume' } })) $one
        }
    }
}

# Marks the former primary of each of the cmdlet's VMs as a replica. The simulated site yields by itself when it learns of the failover.
function Set-AsReplica([Management.Automation.PSCmdlet] $Cmdlet, [string] $Primary) {
    foreach ($vm in (Find-Replicated $Cmdlet | Where-Object { [Orrery.Session]::Should($Cmdlet, $_.Name) })) {
        if (-not $vm.IsFormerPrimary) { [Orrery.Session]::Lack($Cmdlet, '-AsReplica is only simulated for the former primary after a failover') }
        $named, $source = ($Primary ? [Orrery.World]::Computer($Primary) : $null), $vm.OtherHost
        if ($named -and $named -ne $source -and -not ($source.Cluster -and $named.Cluster -eq $source.Cluster)) {
            [Orrery.Session]::Lack($Cmdlet, "replication from $Primary is not in the scenario")
        }
        if ($Primary -and -not $named) { [Orrery.Needs]::Assume("-AllowedPrimaryServer $Primary is taken for $source") }
        [void] [Replica]::Marked.Add($vm.Part)
        Complete-OrreryOrder $Cmdlet "mark $vm as a replica" $null ([VMReplication]::new($vm))
    }
}

<#
.SYNOPSIS
With -Reverse, completes a failover and replicates back. With -AsReplica, prepares the former primary for that.
.DESCRIPTION
After -AsReplica and -Reverse, the first copy waits for Start-VMInitialReplication. Other settings come from the scenario.
.EXAMPLE
Set-VMReplication db -AsReplica -ComputerName hv1; Set-VMReplication db -Reverse -ComputerName dr1; Start-VMInitialReplication db -ComputerName dr1
#>
function Set-VMReplication {
    [CmdletBinding(SupportsShouldProcess, DefaultParameterSetName = 'Name')]
    param([Parameter(ParameterSetName = 'Name', Mandatory, Position = 0, ValueFromPipeline)] [Alias('Name')] [string[]] $VMName,
        [Parameter(ParameterSetName = 'VM', Mandatory, Position = 0, ValueFromPipeline)] [Alias('VMReplication')] [Orrery.Shown[]] $VM,
        [Parameter(Position = 1)] [Alias('ReplicaServer')] [string] $ReplicaServerName,
        [Parameter(Position = 2)] [Alias('ReplicaPort')] [int] $ReplicaServerPort,
        [Parameter(Position = 3)] [Alias('AuthType')] [ValidateSet('Kerberos', 'Certificate')] [string] $AuthenticationType,
        [switch] $Reverse, [Alias('Thumbprint', 'Cert')] [string] $CertificateThumbprint, [bool] $BypassProxyServer,
        [Alias('AllowedPS')] [string] $AllowedPrimaryServer, [switch] $AsReplica,
        [Alias('AutoResync')] [Orrery.NotSimulated()] [bool] $AutoResynchronizeEnabled,
        [Alias('AutoResyncStart')] [Orrery.NotSimulated()] [timespan] $AutoResynchronizeIntervalStart,
        [Alias('AutoResyncEnd')] [Orrery.NotSimulated()] [timespan] $AutoResynchronizeIntervalEnd,
        [Orrery.NotSimulated()] [bool] $CompressionEnabled,
        [Alias('DisableVSS')] [Orrery.NotSimulated()] [switch] $DisableVSSSnapshotReplication,
        [Orrery.NotSimulated()] [bool] $EnableWriteOrderPreservationAcrossDisks,
        [Alias('IRTime')] [Orrery.NotSimulated()] [datetime] $InitialReplicationStartTime,
        [Alias('RecHist')] [Orrery.NotSimulated()] [int] $RecoveryHistory, [Orrery.NotSimulated()] [bool] $ReplicateHostKvpItems,
        [Orrery.NotSimulated()] [string[]] $ReplicatedDiskPaths, [Orrery.NotSimulated()] [HardDiskDrive[]] $ReplicatedDisks,
        [Alias('RepFreq')] [Orrery.NotSimulated()] [int] $ReplicationFrequencySec, [Orrery.NotSimulated()] [switch] $UseBackup,
        [Alias('VSSFreq')] [Orrery.NotSimulated()] [int] $VSSSnapshotFrequencyHour, [switch] $AsJob, [switch] $Passthru,
        [ValidateNotNullOrEmpty()] [string[]] $ComputerName, [string[]] $CimSession, [pscredential[]] $Credential)
    process {
        [Orrery.Session]::Refuse($PSCmdlet)
        if ([bool] $Reverse -eq [bool] $AsReplica) { [Orrery.Session]::Lack($PSCmdlet, 'Set-VMReplication is only simulated with either -Reverse or -AsReplica') }
        if ($AllowedPrimaryServer -and $Reverse) { [Orrery.Session]::Lack($PSCmdlet, '-AllowedPrimaryServer is only simulated with -AsReplica') }
        if ($AuthenticationType -eq 'Certificate' -or $CertificateThumbprint -or $ReplicaServerPort -notin 0, 80) {
            [Orrery.Session]::Lack($PSCmdlet, 'replication is only simulated with Kerberos on port 80')
        }
        if ($AsReplica) { Set-AsReplica $PSCmdlet $AllowedPrimaryServer } else { Invoke-Replicate $PSCmdlet reverse }
    }
}

function Start-Preparation([Management.Automation.PSCmdlet] $Cmdlet, [VirtualMachine] $VM) {
    if ($VM.ReplicationMode -ne 'Primary' -or $VM.State -ne 'Off') {
        return [Orrery.Session]::Fail($Cmdlet, "Could not prepare the failover of ${VM}: that takes the primary VM, shut down.", $VM)
    }
    $order = [Orrery.Order]::new(@{ replicate = @{ vm = $VM.Part.Key; do = 'now' } })
    if ($order.Wait(-1) -and -not $order.Failure) { [void] [Replica]::Prepared.Add($VM.Part) }
    Complete-OrreryOrder $Cmdlet "prepare the failover of $VM" $order $VM
}

<#
.SYNOPSIS
Fails a VM over to its replica, or prepares or tests that.
.DESCRIPTION
-Prepare, on the primary, sends the last changes of a VM that is off. On the replica the cmdlet then
makes a planned failover, and without -Prepare an unplanned one. The VM then shows as Off until Start-VM,
although in the simulation it runs already. The same holds for the copy of -AsTest, which lasts ten minutes.
.EXAMPLE
Stop-VM db; Start-VMFailover db -Prepare; Start-VMFailover db -ComputerName dr1; Set-VMReplication db -Reverse -ComputerName dr1
#>
function Start-VMFailover {
    [CmdletBinding(SupportsShouldProcess, DefaultParameterSetName = 'Name')]
    param([Parameter(ParameterSetName = 'Name', Mandatory, Position = 0, ValueFromPipeline)] [Alias('Name')] [string[]] $VMName,
        [Parameter(ParameterSetName = 'VM', Mandatory, Position = 0, ValueFromPipeline)] [VirtualMachine[]] $VM,
        [Parameter(ParameterSetName = 'Checkpoint', Mandatory, Position = 0, ValueFromPipeline)]
        [Alias('VMRecoveryCheckpoint')] [Orrery.NotSimulated()] [VMSnapshot] $VMRecoverySnapshot, [switch] $Prepare, [switch] $AsTest,
        [switch] $AsJob, [switch] $Passthru, [ValidateNotNullOrEmpty()] [string[]] $ComputerName, [string[]] $CimSession,
        [pscredential[]] $Credential)
    process {
        foreach ($one in (Find-Replicated $PSCmdlet | Where-Object { [Orrery.Session]::Should($PSCmdlet, $_.Name) })) {
            if ($Prepare -and $AsTest) { [Orrery.Session]::Fail($PSCmdlet, '-Prepare and -AsTest exclude each other.', $one); continue }
            if ($AsTest -and $AsJob) { [Orrery.Session]::Lack($PSCmdlet, 'a test failover as a job is not simulated') }
            if ($Prepare) { Start-Preparation $PSCmdlet $one; continue }
            if ($one.IsThird) { [Orrery.Session]::Lack($PSCmdlet, 'a failover to an extended replica is not simulated') }
            if ($one.ReplicationMode -ne 'Replica' -or $one.IsActive) {
                [Orrery.Session]::Fail($PSCmdlet, "Could not fail $one over: on $($one.ComputerName) it $($one.ReplicationMode -eq 'Replica' ? 'has failed over already' : 'is the primary VM').", $one)
                continue
            }
            $item = @{ vm = $one.Part.Key; how = $AsTest ? 'test' : [Replica]::Prepared.Contains($one.Part) ? 'planned' : 'unplanned' }
            if ($item.how -eq 'planned') { $item.reverse = $false }
            if ($one.Host.Cluster -eq $one.Part.Cluster -and $one.Part.Cluster) { $item.to = $one.Part.Cluster.Key }
            elseif ($one.Host.Key -eq $one.Part.Text('node')) { $item.to = $one.Host.Key }
            $order = [Orrery.Order]::new(@{ 'fail-over' = $item })
            if (-not $AsTest) {
                [Replica]::Follow($one.Part, $order)
                Complete-OrreryOrder $PSCmdlet "fail $one over" $order $one
            } elseif ($order.Complete($PSCmdlet, "test the failover of $one", 5)) {
                [void] [Replica]::UnstartedTests.Add($one.Part)
                $one.TestCopy
            }
        }
    }
}

<#
.SYNOPSIS
Makes an unplanned failover final, and drops the recovery points.
#>
function Complete-VMFailover {
    [CmdletBinding(SupportsShouldProcess, DefaultParameterSetName = 'Name')]
    param([Parameter(ParameterSetName = 'Name', Mandatory, Position = 0, ValueFromPipeline)] [Alias('Name')] [string[]] $VMName,
        [Parameter(ParameterSetName = 'VM', Mandatory, Position = 0, ValueFromPipeline)] [VirtualMachine[]] $VM,
        [switch] $Passthru, [ValidateNotNullOrEmpty()] [string[]] $ComputerName, [string[]] $CimSession, [pscredential[]] $Credential)
    process {
        foreach ($one in (Find-Replicated $PSCmdlet FailedOverWaitingCompletion | Where-Object { [Orrery.Session]::Should($PSCmdlet, $_.Name) })) {
            if (-not $one.IsActive) { [Orrery.Session]::Fail($PSCmdlet, "Could not complete the failover of ${one}: it has not failed over to $($one.ComputerName).", $one); continue }
            [void] [Replica]::Uncompleted.Remove($one.Part)
            if ($one.ReplicationState -eq 'FailedOver') { if ($Passthru) { $one }; continue }
            $order = [Orrery.Order]::new(@{ 'fail-over' = @{ vm = $one.Part.Key; how = 'complete' } })
            Complete-OrreryOrder $PSCmdlet "complete the failover of $one" $order $one
        }
    }
}

<#
.SYNOPSIS
Cancels an unplanned failover or the preparation of a planned one, or waits for the end of a test.
#>
function Stop-VMFailover {
    [CmdletBinding(SupportsShouldProcess, DefaultParameterSetName = 'Name')]
    param([Parameter(ParameterSetName = 'Name', Mandatory, Position = 0, ValueFromPipeline)] [Alias('Name')] [string[]] $VMName,
        [Parameter(ParameterSetName = 'VM', Mandatory, Position = 0, ValueFromPipeline)] [VirtualMachine[]] $VM,
        [switch] $AsJob, [switch] $Passthru, [ValidateNotNullOrEmpty()] [string[]] $ComputerName, [string[]] $CimSession,
        [pscredential[]] $Credential)
    process {
        foreach ($one in (Find-Replicated $PSCmdlet 'PreparedForFailover|FailedOverWaitingCompletion|Tested' | Where-Object { [Orrery.Session]::Should($PSCmdlet, $_.Name) })) {
            if ([Replica]::Marked.Contains($one.Part)) { [Orrery.Session]::Lack($PSCmdlet, 'cancelling a failover after Set-VMReplication -AsReplica is not simulated') }
            if ([Replica]::Prepared.Remove($one.Part)) { Complete-OrreryOrder $PSCmdlet "stop the failover of $one" $null $one; continue }
            $order = $one.TestCopy ? [Replica]::TestOf($one.Part) : [Orrery.Order]::new(@{ 'fail-over' = @{ vm = $one.Part.Key; how = 'cancel' } })
            [void] [Replica]::Unstarted.Remove($one.Part)
            Complete-OrreryOrder $PSCmdlet "stop the failover of $one" $order $one
        }
    }
}
