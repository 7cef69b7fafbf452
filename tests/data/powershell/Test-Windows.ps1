# Jobs, remote blocks, disks, WMI and .NET, on cluster.yaml.
. $PSScriptRoot/Test-Step.ps1

# What runs at once
Test-Step '100' { Measure-Step { Invoke-Command hv2, hv3 { Start-Sleep 100 } } }
Test-Step '200' { Measure-Step { Invoke-Command hv2, hv3 { Start-Sleep 100 } -ThrottleLimit 1 } }
Test-Step 'hv3 hv2' { Invoke-Command hv2, hv3 { Start-Sleep ($env:computername -eq 'hv2' ? 9 : 3); [Environment]::MachineName } }
Test-Step 'hv2=False hv3=True' { Invoke-Command hv2, hv3 { (hostname) -eq 'hv3' } | ForEach-Object { "$($_.PSComputerName)=$_" } }
Test-Step 'Running 1 Running Completed 2 False' {
    $job = Start-Job { 1; Start-Sleep 50; $args[0] } -ArgumentList 2
    $job.State; Start-Sleep 10; Receive-Job $job; $job.State; Start-Sleep 45; $job.State; Receive-Job $job; $job.HasMoreData
    Remove-Job $job
}
Test-Step 'quick 0 30' {
    $jobs = (Start-Job { Start-Sleep 40 } -Name slow), (Start-Job { Start-Sleep 5 } -Name quick)
    ($jobs | Wait-Job -Any).Name; @(Wait-Job -Name slow -Timeout 5).Count; Measure-Step { Start-Sleep 1; Get-Job | Wait-Job | Remove-Job } | ForEach-Object { [Math]::Round($_ / 10) * 10 }
}
Test-Step 'hv2 hv3 Completed Failed Failed no' {
    $job = Invoke-Command hv2, hv3 { if ($env:COMPUTERNAME -eq 'hv3') { throw 'no' } } -AsJob | Wait-Job
    $job.ChildJobs.Location; $job.ChildJobs.State; $job.State; $job.ChildJobs[1].JobStateInfo.Reason.Message
    $job | Remove-Job
}
Test-Step 'Stopped Up' {
    $job = Start-Job { try { Start-Sleep 20 } catch {} finally { Suspend-ClusterNode hv3 } }
    Start-Sleep 1; ($job | Stop-Job -PassThru).State; Start-Sleep 30; (Get-ClusterNode hv3).State
}
Test-Step 'Running Completed hv2' {
    $job = Move-VM web hv2 -AsJob; $job.State
    while ($job.State -eq 'Running') { Start-Sleep 1 }
    $job.State; (Get-ClusterGroup web).OwnerNode
}
Test-Step 'error: no' { Invoke-Command hv2 { throw 'no' } -ErrorAction Continue; 'goes on' }
Test-Step 'a b 7 helper' { 'a', 'b' | Invoke-Command hv2 { $input }; Start-Job { Get-Seven; 'helper' } { function Get-Seven { 7 } } | Receive-Job -Wait -AutoRemoveJob }
Test-Step '20' {
    $block = [scriptblock]::Create('$lock = [Threading.Mutex]::new($false, "log"); $null = $lock.WaitOne(); [Threading.Thread]::Sleep(10000); $lock.ReleaseMutex(); exit 3')
    Measure-Step { Invoke-Command hv2, hv3 $block }
}

# What crosses a connection is a copy
Test-Step '1 True' { $table = @{ n = 1 }; $global:mine = 1; $sees = Invoke-Command hv2 { ($using:table).n = 2; $null -eq $global:mine }; $table.n; $sees }
Test-Step 'Running Paused' { $before = Invoke-Command hv2 { Get-VM web }; Suspend-VM web -ComputerName hv2; $before.State; (Get-VM web -ComputerName hv2).State; Resume-VM web -ComputerName hv2 }
Test-Step '7 7 Broken error: *broken.' {
    $sessions = New-PSSession hv2, hv3
    Invoke-Command $sessions { $kept = 7 }; Invoke-Command $sessions { $kept }
    Restart-Computer hv3 -Wait; $sessions[1].State
    try { Invoke-Command $sessions[1] { 1 } } catch { "error: $_" }
}
Test-Step 'error: Cannot wait for the local computer*' { Import-Module Storage, CimCmdlets; Invoke-Command hv3 { Restart-Computer -Wait } }
Test-Step "The connection to 'hv3' is lost. True" {
    $took = Measure-Step { try { Invoke-Command hv3 { Restart-Computer; Start-Sleep 600 } } catch { $script:why = "$_" } }
    $why; $took -lt 30; Start-Sleep 60
}

# Disks and volumes
Test-Step 'Volume1 Volume2' { (Get-Volume | Where-Object FileSystem -EQ CSVFS).FileSystemLabel }
Test-Step '2 True' {
    $volume = Get-ClusterSharedVolume Volume2
    $session = New-CimSession $volume.OwnerNode.Name
    $partition = Get-Disk -CimSession $session | Get-Partition | Where-Object { (Get-Volume -Partition $_).Path -eq $volume.SharedVolumeInfo.Partition.Name }
    $partition.DiskNumber; ($partition | Get-Volume).SizeRemaining -eq $volume.SharedVolumeInfo.Partition.FreeSpace
}
Test-Step 'Volume1' { (Get-Volume -FilePath (Get-ClusterGroup web | Get-VM).HardDrives.Path).FileSystemLabel }
Test-Step "C: $(100GB) $(100GB - 128MB)" { (Get-WmiObject Win32_LogicalDisk -Filter 'DriveType = 3' -ComputerName dr1).ForEach{ $_.DeviceID, $_.Size, $_.FreeSpace } }
Test-Step 'C:\ClusterStorage\Volume2\' { (Get-CimInstance -Query "select * from win32_volume where Name like '%Storage%' and not (Label = 'volume1' or Capacity < 5)").Name }
Test-Step "error: No MSFT_Volume has the DriveLetter 'X'." { Get-Volume X }
Test-Step "$(95GB) Healthy" { (Get-PSDrive C).Free; (Get-StorageSubSystem Cluster*).HealthStatus }

# .NET
Test-Step '2026 30' { $began = [datetime]::Now; $began.Year; [Threading.Thread]::Sleep(30000); [int] ([DateTime]::UtcNow - $began.ToUniversalTime()).TotalSeconds }
Test-Step 'hv1 hv2.orrery.test 17763' { [Net.Dns]::GetHostName(); [System.Net.Dns]::GetHostEntry('hv2').HostName; [Environment]::OSVersion.Version.Build }
Test-Step 'b.vhdx C:\a text' { [IO.Path]::GetFileName('C:\a\b.vhdx'); [IO.Path]::GetDirectoryName('C:\a\b'); [IO.File]::WriteAllText('C:\Temp\a', 'text'); Get-Content C:\Temp\a }
Test-Step '2026-01-10 hv1 2026-01-10 hv2' {
    Invoke-Expression '$day = [datetime]::Now.ToString("yyyy-MM-dd")'; $day; '[Environment]::MachineName' | iex
    & ([scriptblock]::Create('[datetime]::Today.ToString("yyyy-MM-dd")')); Invoke-Command hv2 { Invoke-Expression '[Environment]::MachineName' }
}

# The reference
Test-Step '0 45' { 'web', 'mail' | ForEach-Object { (Move-ClusterGroup $_ hv3 | Get-VM).Uptime.Days } }
Test-Step 'error: *is in use on hv3.' { Get-VHD (Get-VM web -ComputerName hv3).HardDrives.Path }
Test-Step 'error: *keep its name*' { Move-VMStorage web -ComputerName hv3 -Vhds @{ SourceFilePath = 'C:\ClusterStorage\Volume1\web\disk1.vhd'; DestinationFilePath = 'C:\ClusterStorage\Volume2\b.vhdx' } }
Test-Step 'Online Off' { Stop-VM web -ComputerName hv3; (Start-ClusterResource 'Virtual Machine Configuration web').State; (Get-VM web -ComputerName hv3).State }
Test-Step 'hv2 hv2 Online' { (Get-ClusterNode hv2 | Get-ClusterSharedVolumeState).Node; (Start-ClusterResource Volume1).State }
Test-Step 'Suspended' { Suspend-VMReplication db; Start-VMInitialReplication *; Complete-VMFailover *; Stop-VMFailover *; (Get-VMReplication db).State }
Test-Step 'error: *Suspended.' { Start-VMInitialReplication db }
Test-Step 'Primordial 0 0' { Get-StoragePool; @(Get-StoragePool -IsPrimordial $false).Count; @(Get-ClusterAvailableDisk).Count }
Test-Step '1 0' { $true, $false | ForEach-Object { @(Get-VMNetworkAdapter web -ComputerName hv3 -IsLegacy (-not $_)).Count } }
Test-Step 'error: *no node of other.' { Start-ClusterNode hv2 -Cluster other }
Test-Step 'True True True hv2' {
    $parameters = (Get-Command Set-VMReplication).Parameters
    $parameters.ReplicationFrequencySec.Aliases -contains 'RepFreq'; $parameters.VSSSnapshotFrequencyHour.Aliases -contains 'VSSFreq'
    (Get-Command Get-VMNetworkAdapterVlan).Parameters.ContainsKey('VMSnapshot'); ('hv2' | Get-VMReplicationServer).ComputerName
}
Test-Step 'error: *TargetNode*' { Resume-ClusterNode -TargetNode hv2 }
Test-Step 'Down error: Could not stop hv2: the cluster would lose its quorum.' { (Stop-ClusterNode hv3).State; try { Stop-ClusterNode hv2 } catch { "error: $_" }; $null = Start-ClusterNode hv3 }

# A long report asks ever new things, and so is not slowed down as a loop is.
Test-Step '6' { Measure-Step { foreach ($number in 1..650) { $null = Get-ClusterNode "x$number*" } } }

if (-not $failures) { 'all steps hold' }
