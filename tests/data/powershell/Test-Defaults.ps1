# Where a script runs, what it sees of memory and folders, the order of updates, and a failback. For cluster.yaml.
. "$PSScriptRoot/Test-Step.ps1"

Test-Step 'hv1' { $env:COMPUTERNAME }
Test-Step '3072 3072' { (Get-CimInstance Win32_OperatingSystem -ComputerName dr1).FreePhysicalMemory / 1KB; (Get-VMHostNumaNode dr1).MemoryAvailable }
Test-Step '' { Move-VMStorage web C:\ClusterStorage\Volume2 }
Test-Step '' { Move-VMStorage web C:\ClusterStorage\Volume1\Old }

# A failback after an unplanned failover, in the steps of Microsoft's guide.
Test-Step 'Replica FailedOver' {
    Stop-VM db; Start-VMFailover db -ComputerName dr1; Start-VM db -ComputerName dr1; Complete-VMFailover db -ComputerName dr1
    (Get-VMReplication db -ComputerName dr1).ForEach{ $_.Mode, $_.State }
}
Test-Step 'Replica WaitingForInitialReplication' { Set-VMReplication db -AsReplica -AllowedPrimaryServer dr1; (Get-VMReplication db).ForEach{ $_.Mode, $_.State } }
Test-Step 'Primary ReadyForInitialReplication Replica WaitingForInitialReplication' {
    Set-VMReplication db -Reverse -ReplicaServerName hv1 -ComputerName dr1; Start-Sleep 60
    (Get-VMReplication db -ComputerName dr1, hv1).ForEach{ $_.Mode, $_.State }
}
Test-Step 'Primary Replicating Normal' {
    Start-VMInitialReplication db -ComputerName dr1; Start-Sleep 60
    (Get-VMReplication db -ComputerName dr1).ForEach{ $_.Mode, $_.State, $_.Health }
}
Test-Step 'Primary Running' {
    Stop-VM db -ComputerName dr1; Start-VMFailover db -Prepare -ComputerName dr1; Start-VMFailover db; Set-VMReplication db -Reverse
    (Get-VMReplication db).Mode; (Start-VM db -Passthru).State
}

Test-Step 'hv3 hv2 hv1' {
    $null = Move-ClusterVirtualMachineRole web hv2; $null = Invoke-CauRun -Force
    Get-CimInstance Win32_OperatingSystem -ComputerName hv1, hv2, hv3 | Sort-Object LastBootUpTime | ForEach-Object CSName
}

if ($failures) { exit 1 }
'all steps hold'
