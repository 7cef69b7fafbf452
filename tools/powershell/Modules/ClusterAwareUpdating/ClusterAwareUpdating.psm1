using namespace Microsoft.FailoverClusters.PowerShell

Set-StrictMode -Version Latest

# Runs a script on a node, and repeats it up to $Retries times if it fails. After that, it reports the error and returns false.
function Invoke-UpdateScript([Management.Automation.PSCmdlet] $Cmdlet, [ClusterNode] $Node, [string] $Path, [int] $Retries) {
    foreach ($attempt in 0..$Retries) {
        try {
            if ($Path) { $null = Invoke-Command -ComputerName $Node.Name -FilePath $Path -ErrorAction Stop }
            return $true
        } catch {
            $failure = $_
        }
    }
    [Orrery.Session]::Fail($Cmdlet, "Could not update ${Node}: $Path has failed: $failure", $Node)
    $false
}

# Updates one node, and returns whether that succeeded. The pre-update script may drain it or put its drives into maintenance mode.
function Update-Node([Management.Automation.PSCmdlet] $Cmdlet, [ClusterNode] $Node, [hashtable] $Item) {
    $pool = [Orrery.Pool]::Of($Node.Part)
    $began = [Orrery.Session]::Nanoseconds
    while ($pool -and $pool.Mirrors.Where{ $_.Word('health') -eq 'repairing' }) { [Orrery.Session]::Sleep([timespan]::FromSeconds(5)) }
    [Orrery.Session]::Explain($Cmdlet, $began, "for the repair of the pool before it updated $Node")
    $wasPaused = $Node.State -eq 'Paused'
    if (-not (Invoke-UpdateScript $Cmdlet $Node ([Orrery.Given]::Value($Cmdlet, 'PreUpdateScript')) $Item.retries)) { return $false }
    $own = $Item + @{ nodes = @($Node.Part.Key); 'wait-for-repair' = -not ($pool -and $pool.IsInMaintenance($Node.Part)) }
    if (-not (Invoke-OrreryOrder $Cmdlet "update $Node" @{ patch = $own })) { return $false }
    if (-not $wasPaused -and $Node.State -eq 'Paused') { $null = $Node | Resume-ClusterNode -Failback ($Item.refill ? 'Immediate' : 'NoFailback') }
    $isDone = Invoke-UpdateScript $Cmdlet $Node ([Orrery.Given]::Value($Cmdlet, 'PostUpdateScript')) $Item.retries
    [Orrery.Session]::Sleep([timespan]::FromSeconds(5)) # The pool finds the node's drives meanwhile.
    $isDone
}

# Updates the nodes in turn, and returns whether all succeeded.
function Update-EachNode([Management.Automation.PSCmdlet] $Cmdlet, [string[]] $Keys, [hashtable] $Item, [int] $MaxFailed, $StopAfter) {
    $began, $failed = [Orrery.Session]::Now, 0
    foreach ($node in $Keys.ForEach{ [Find]::Node($_) }) {
        if ($StopAfter -and [Orrery.Session]::Now - $began -gt $StopAfter) {
            [Orrery.Session]::Fail($Cmdlet, "Could not update ${node}: the time of -StopAfter is over.", $node)
            return $false
        }
        if (-not (Update-Node $Cmdlet $node $Item) -and ++$failed -gt $MaxFailed) { break }
    }
    $failed -eq 0
}

<#
.SYNOPSIS
Drains, reboots and refills each node of a cluster in turn, and waits until that is over.
.DESCRIPTION
It gives the cluster a `patch` with `procedure: windows`. After those of -NodeOrder, the nodes with the fewest roles go first. Each node is away for the --reboot-time of `orrery script`, and fails if it is not back after -RebootTimeoutMinutes. A run in
which a node fails, or that runs out of time, is an error. Without -MaxFailedNodes it stops when more than a third
of the nodes have failed. A drain or a script that fails is repeated -MaxRetriesPerNode times. -PreUpdateScript runs on each node before its drain, and -PostUpdateScript after its refill.
-SuspendRetriesPerNode and the options for plug-ins and the kind of reboot change nothing, and a note says so.
.EXAMPLE
Invoke-CauRun -ClusterName prod -MaxFailedNodes 1 -Force
#>
function Invoke-CauRun {
    [CmdletBinding(SupportsShouldProcess)]
    param([Parameter(Position = 0)] [ValidateNotNullOrEmpty()] [string] $ClusterName,
        [ValidateRange(0, 64)] [int] $MaxFailedNodes, [ValidateNotNullOrEmpty()] [string[]] $NodeOrder, [switch] $RequireAllNodesOnline,
        [timespan] $StopAfter, [timespan] $WarnAfter, [ValidateRange(1, 525600)] [int] $RebootTimeoutMinutes = 15,
        [ValidateSet('NoFailback', 'Immediate', 'Policy')] [string] $FailbackMode = 'Immediate',
        [Parameter(Position = 1)] [Orrery.NoEffect()] [string[]] $CauPluginName, [Orrery.NoEffect()] [hashtable[]] $CauPluginArguments,
        [Parameter(Position = 2)] [pscredential] $Credential, [Orrery.NoEffect()] [switch] $EnableFirewallRules,
        [Alias('f')] [switch] $Force, [Orrery.Takes(0, 64)] [int] $MaxRetriesPerNode = 3, [string] $PreUpdateScript, [string] $PostUpdateScript,
        [Orrery.NoEffect()] [string] $ConfigurationName,
        [Orrery.NoEffect()] [switch] $RunPluginsSerially, [Orrery.NoEffect()] [switch] $StopOnPluginFailure,
        [Orrery.NoEffect()] [switch] $SeparateReboots, [Orrery.NoEffect()] [switch] $AttemptSoftReboot,
        [ValidateSet('ClusProp', 'FullReboot', 'SoftReboot', 'PluginCustomReboot', 'OrchestratorDefault')] [Orrery.NoEffect()] [string] $RebootMode,
        [Orrery.NoEffect()] [switch] $ForceSelfUpdate, [Orrery.NoEffect()] [switch] $SkipUpdateChecks,
        [Orrery.NoEffect()] [switch] $OsRollingUpgrade, [Orrery.NoEffect()] [int] $SuspendRetriesPerNode,
        [ValidateRange(1, 525600)] [int] $SuspendClusterNodeTimeoutMinutes,
        [Orrery.NotSimulated()] [int] $WaitForStorageRepairTimeoutMinutes, [Orrery.NotSimulated()] [switch] $ForcePauseNoDrain,
        [Orrery.NotSimulated()] [switch] $ForcePauseAndDrain, [Orrery.NotSimulated()] [switch] $ForcePauseDrainAndReboot,
        [Orrery.NotSimulated()] [string[]] $SiteAwareUpdatingOrder, [Alias('Recover')] [Orrery.NotSimulated()] [switch] $ForceRecovery)
    foreach ($cluster in [Find]::Clusters($PSCmdlet, 'ClusterName').Where{ [Orrery.Session]::Should($PSCmdlet, $_.Name) }) {
        $all = @($cluster.Part.Texts('nodes').ForEach{ [Find]::Node($_) })
        $down = $all.Where{ $_.State -eq 'Down' }
        if ($RequireAllNodesOnline -and $down) {
            [Orrery.Session]::Fail($PSCmdlet, "Could not update ${cluster}: $($down -join ', ') is down.", $cluster)
            continue
        }
        $first = @($NodeOrder.Where{ $_ }.ForEach{ [Orrery.World]::Computer($_) })
        if ($first.Where{ $_ -notin $all.Part }.Count) {
            [Orrery.Session]::Fail($PSCmdlet, "Could not update ${cluster}: -NodeOrder names a computer that is not one of its nodes.", $cluster)
            continue
        }
        $reboot = [long] [Orrery.Session]::RebootTime.TotalMilliseconds
        $roles = @(Get-ClusterGroup -Cluster $cluster.Name).Where{ $_.GroupType -eq 'VirtualMachine' }.ForEach{ $_.OwnerNode.Name }
        $byRoles = @($all | Sort-Object -Stable { @($roles -eq $_.Name).Count })
        $keys = @(($first + $byRoles.Part).Key | Select-Object -Unique)
        $item = @{
            cluster = $cluster.Part.Key; reboot = "$([Math]::Max($reboot, 1))ms"
            'reboot-timeout' = "$($RebootTimeoutMinutes)min"
            procedure = 'windows'; retries = [Math]::Clamp($MaxRetriesPerNode, 0, 64)
            refill = $FailbackMode -eq 'Immediate'
        }
        if ($SuspendClusterNodeTimeoutMinutes) { $item.wait = "$($SuspendClusterNodeTimeoutMinutes)min" }
        $began = [Orrery.Session]::Now
        $maxFailed = $PSBoundParameters.ContainsKey('MaxFailedNodes') ? [Math]::Min($MaxFailedNodes, $all.Count) : [int] [Math]::Floor($all.Count / 3)
        if ($PreUpdateScript -or $PostUpdateScript) {
            $isDone = Update-EachNode $PSCmdlet $keys $item $maxFailed $StopAfter
        } else {
            $item += @{ nodes = $keys; 'max-failed' = $maxFailed }
            if ($StopAfter) { $item['stop-after'] = "$([long] $StopAfter.TotalSeconds)s" }
            $isDone = Invoke-OrreryOrder $PSCmdlet "update $cluster" @{ patch = $item }
        }
        if ($StopAfter -and $isDone -and [Orrery.Session]::Now - $began -gt $StopAfter) {
            [Orrery.Needs]::Assume('Invoke-CauRun has finished its last node after the time of -StopAfter; Windows cancels the run then')
        }
        if ($WarnAfter -and [Orrery.Session]::Now - $began -gt $WarnAfter) { $PSCmdlet.WriteWarning("The update of $cluster took longer than $WarnAfter.") }
        if ($isDone) {
            New-OrreryRecord Orrery.CauRun $cluster.Name ([ordered]@{
                    ClusterName = $cluster.Name; Status = 'Succeeded'
                })
        }
    }
}
