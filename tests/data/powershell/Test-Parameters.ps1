# Parameters that are easy to accept and then overlook, on cluster.yaml.
. $PSScriptRoot/Test-Step.ps1

Test-Step 'Completed' { (Start-VM web -AsJob -WarningAction Ignore).State }
Test-Step 'lan lan' { Get-VMSwitch (Get-VMSwitch).Id; Get-NetAdapter -InterfaceAlias lan }
Test-Step '445' { (Test-NetConnection hv2 SMB).RemotePort }
Test-Step 'Opened' { $session = New-PSSession hv2; $session | Remove-PSSession -WhatIf; $session.State }
Test-Step 'job1 job2' { (New-PSSession hv2, hv3 -Name job1, job2).Name }
Test-Step 'hv2 hv3 hv3 hv3' { Get-PSSession -Name job1, job2; Get-CimSession *v3; Get-PSSession 3 }
Test-Step 'WinRM1' { Remove-PSSession -Name job*; (Get-PSSession).Name }
Test-Step 'hv2 hv1' { ((Get-Service vmms -ComputerName hv2), 'vmms' | Get-Service).MachineName }
Test-Step 'ann' { (Get-Credential -Credential (Get-Credential ann)).UserName }
Out-GridView -InputObject 'a row by name'
'a piped row' | Out-GridView
Test-Step 'hv2 hv3' { Start-ClusterNode -InputObject (Get-ClusterNode hv2, hv3) }
Test-Step 'False' { (Checkpoint-VM web -Passthru | Get-VMHardDiskDrive).Path -eq (Get-VMHardDiskDrive web).Path }
Test-Step 'hv3 hv3' {
    $null = Get-ClusterSharedVolume | Move-ClusterSharedVolume -Node hv2
    $null = Suspend-ClusterNode hv2 -Drain -TargetNode hv3 -Wait
    Start-Sleep 5; (Get-ClusterSharedVolume).OwnerNode
    $null = Resume-ClusterNode hv2
}
Test-Step '*took longer than 00:00:01. prod' { Invoke-CauRun prod Microsoft.WindowsUpdatePlugin -f -WarnAfter 0:0:1 -MaxRetriesPerNode 3 3>&1 }
Test-Step 'False' { shutdown /s /hybrid /c 'not /r or /t 900' /m \\dr1 /t 0; Start-Sleep 120; Test-Connection dr1 -Quiet -Count 1 }
Test-Step 'prod' { Stop-Cluster -Force; Start-Cluster -Wait 0 }

if (-not $failures) { 'all steps hold' }
