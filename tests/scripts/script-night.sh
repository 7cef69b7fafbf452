#!/usr/bin/env bash
# Tests that the cmdlets drain and patch as Windows does in any scenario, and that a script has the scenario's time.
. "${0%/*}/../lib/tools/powershell-test.sh"

cat >c.yaml <<'END'
window-date: '2027-02-13'
window-start: '21:00'
networks: {lan: 1Gbit/s}
nodes: {hv1..hv3: {memory: 8GiB, nics: [lan], disks: [1GiB]}}
clusters: {prod: {nodes: hv*, version: 2022}}
vms:
  stuck: {cluster: prod, node: hv1, memory: 4MiB, migration: none}
  web1..web2: {cluster: prod, node: hv2, memory: 4MiB}
  lone: {node: hv2, memory: 4MiB, disks: [16MiB]}
END
cat >night.ps1 <<'END'
"began $(Get-Date -Format 'yyyy-MM-dd HH:mm')"
Start-Sleep 120
"drain $((Suspend-ClusterNode hv2 -Drain -Wait).DrainStatus), lone on $((Get-VM lone -ComputerName hv2).ComputerName)"
$null = Resume-ClusterNode hv2 -Failback Immediate
Start-Sleep 10
$began = Get-Date
Invoke-CauRun prod -Force -MaxRetriesPerNode 1 -ErrorAction SilentlyContinue
"rebooted $((Get-CimInstance Win32_OperatingSystem -ComputerName hv1, hv2, hv3 | Where-Object LastBootUpTime -GT $began).CSName)"
END
"$orrery" script c.yaml night.ps1 --reboot-time 10s --save saved.yaml >out 2>&1
expect_said 'began 2027-02-13 21:00'
expect_said 'drain Completed, lone on hv2'
expect_said 'rebooted hv2 hv3'

# The saved run has the same clock, although its first drain comes two minutes after the start.
"$orrery" run saved.yaml >out 2>&1
expect_said 'from 21:02'
expect_said 'after 2 attempts to drain it'

# A restart that outlasts -RebootTimeoutMinutes fails its node. Without a clock, a script begins at midnight as the hosts do.
cat >slow.ps1 <<'END'
"began $(Get-Date -Format 'HH:mm')"
"patient: $((Invoke-CauRun prod -Force -RebootTimeoutMinutes 3).Status)"
Invoke-CauRun prod -Force -RebootTimeoutMinutes 1 -MaxFailedNodes 0 -ErrorAction Stop
END
grep -vE 'stuck|window-start' c.yaml >free.yaml
expect_exit 1 "$orrery" script free.yaml slow.ps1 --reboot-time 90s
expect_said 'began 00:00'
expect_said 'patient: Succeeded'
expect_said 'did not rejoin the cluster in time'
