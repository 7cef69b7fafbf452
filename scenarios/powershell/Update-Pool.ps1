# Restarts each node of a cluster with a pool in turn, and waits for the repairs in between. -Naive does not wait.
param([switch] $Naive)
$ErrorActionPreference = 'Stop'

foreach ($node in Get-ClusterNode) {
    while (-not $Naive -and ((Get-StorageJob) -or (Get-VirtualDisk | Where-Object HealthStatus -NE Healthy))) { Start-Sleep 30 }
    "$(Get-Date -Format HH:mm) patching $node"
    Suspend-ClusterNode $node -Drain -Wait | Out-Null
    Restart-Computer $node -Wait -Force
    Resume-ClusterNode $node -Failback Immediate | Out-Null
}
