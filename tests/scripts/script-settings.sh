#!/usr/bin/env bash
# The cmdlets and properties that change a setting, and what the report says about a script.
# shellcheck disable=SC2016 # PowerShell's variables
. "${0%/*}/../lib/tools/powershell-test.sh"

# Checks that the last output lacks a pattern. It reads the output as one line, because the report wraps its sentences.
expect_untold() { ! tr -s ' \n' ' ' <out | grep -qE -- "$1" || fail "the report has '$1'"; }

# The script also tries a change of memory that has to be refused.
expect_exit 0 "$orrery" script "$data/cluster.yaml" "$data/Test-Settings.ps1" --save saved.yaml \
    --set 'vms.a1..a2={node: dr1, memory: 16MiB, disks: [{size: 8MiB, as: vhdx}]}' --set 'nodes.dr1.disks=[100GiB, 10GiB]' \
    --set 'accept=[failed-order/set-memory2]'
expect_said 'all steps hold'
while IFS=: read -r line text; do
    expect_said "Test-Settings.ps1:$line: ${text#* # note: }"
done < <(grep -n '^Test-Step.* # note: ' "$data/Test-Settings.ps1")
expect_said 'setting Priority of web to 3000'
expect_said 'Restart-Computer waited'
expect_said 'for hv2, which was off for the --reboot-time'
expect_said 'the script leaves the test copy of SQL Server running'
expect_untold 'lost quorum|pausing the replication|resuming the replication'
hash=$(sed -n 's/.* hash \([0-9a-f]*\)$/\1/p' out)
expect_exit 0 "$orrery" run saved.yaml
expect_said "hash ${hash:?}"

# Both ways of replicating back after an unplanned failover are told as one reversal.
cat >sites.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {hv1..hv2: {memory: 1GiB, version: 2022, nics: [lan], disks: [10GiB]}}
vms:
  db: {node: hv1, memory: 64MiB, disks: [{size: 1GiB, used: 10MiB, as: vhdx}], replica: {to: hv2, first-copy: done}}
timeline: [{at: 30s, fault: {machine: hv1, crash: true, for: 3min}}]
END
for way in 'Set-VMReplication db -AsReplica -ComputerName hv1; Set-VMReplication db -Reverse' \
    'Remove-VMReplication db -ComputerName hv1, hv2; Enable-VMReplication db hv1 80 Kerberos'; do
    echo '$ErrorActionPreference = "Stop"; Start-VMFailover db; Start-VM db; Complete-VMFailover db; Start-Sleep 300' >back.ps1
    echo "$way"'; Start-VMInitialReplication db; Start-Sleep 60; "it is $((Get-VMReplication db).State)"' >>back.ps1
    expect_exit 0 "$orrery" script sites.yaml back.ps1 --start 1min --on hv2
    expect_said 'it is Replicating'
    expect_said 'the reverse replication of db'
    expect_said 'the first copy of db'
    expect_untold 'broken off|pausing|resuming'
done

# A daily window that a script sets opens by the scenario's time of day.
cat >window.ps1 <<'END'
$group = Get-ClusterGroup web
$group | Set-ClusterOwnerNode -Owners hv1
$group.AutoFailbackType = 1; $group.FailbackWindowStart = 10; $group.FailbackWindowEnd = 11
$null = Stop-ClusterNode hv1; Start-Sleep 10; $null = Start-ClusterNode hv1
Start-Sleep 120; "before on $($group.OwnerNode)"
Start-Sleep 300; "after on $($group.OwnerNode)"
END
expect_exit 0 "$orrery" script "$data/cluster.yaml" window.ps1 --on hv3 --set 'time-of-day=595min' --verbose
expect_said 'before on hv2'
expect_said 'after on hv1'
expect_said 'starting the cluster service of hv1 was ordered'
expect_untold 'switched on|--verbose adds'

# A script sees the local ISO of an imported VM, which keeps the VM on its host until it is ejected.
expect_exit 0 "$orrery" import "$root/tests/data/import/firm/north.json" -o north.yaml
cat >eject.ps1 <<'END'
try { Move-ClusterVirtualMachineRole label HV1 -ErrorAction Stop } catch { 'refused with the ISO' }
Get-VM -ComputerName HV2 | Get-VMDvdDrive | Where-Object Path -like 'C:\ISO\*' | Set-VMDvdDrive -Path $null
"moved to $((Move-ClusterVirtualMachineRole label HV1 -ErrorAction Stop).OwnerNode)"
try { Move-ClusterVirtualMachineRole cad HV1 -ErrorAction Stop } catch { 'refused with the device' }
END
expect_exit 0 "$orrery" script north.yaml eject.ps1
expect_said 'refused with the ISO' && expect_said 'moved to HV1' && expect_said 'refused with the device'

# What the model cannot do is a need, and never an error of the script.
cat >needs.ps1 <<'END'
(Get-ClusterGroup 'Cluster Group').Priority = 1000
(Get-ClusterGroup web).AntiAffinityClassNames = 'one', 'two'
Move-VMStorage web E:\VMs
Set-VM web -NewVMName shop
Enable-VMReplication web broker 80 Kerberos
$null = Move-ClusterVirtualMachineRole web hv2; Stop-VM web -ComputerName hv2; Set-VMMemory web -StartupBytes 1GB -ComputerName hv2
Stop-VM db; Start-VMFailover db -Prepare; Start-VMFailover db -ComputerName dr1; Start-VM db -ComputerName dr1; Set-VMDvdDrive db -Path C:\a.iso -ComputerName dr1
END
expect_exit 4 "$orrery" script "$data/cluster.yaml" needs.ps1 --junit needs.xml
for line in 1 2 3 4 5 6 7; do
    grep -q "<error message=\"needs.ps1:$line: " needs.xml || fail "line $line is no need"
done
