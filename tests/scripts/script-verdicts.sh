#!/usr/bin/env bash
# orrery script: the aftermath, needs, failures, signals and the start, each with its verdict.
# shellcheck disable=SC2016 # PowerShell's variables
. "${0%/*}/../lib/tools/powershell-test.sh"
cat >c.yaml <<'END'
networks: {lan: 10Gbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan]}}
clusters: {prod: {nodes: hv*, version: 2012-r2}}
vms: {web1..web3: {cluster: prod, node: hv1..hv3, memory: 16MiB, nics: [lan]}}
expect: [each(web*.away < 1s)]
END

# The last line of a script, here that of a job which outlives it, has its effects.
echo '$null = Start-Job { Start-Sleep 60; Restart-Computer hv1, hv2, hv3 -Force }' >outage.ps1
expect_exit 1 "$orrery" script c.yaml outage.ps1 --json out.json
expect_said 'FAIL '
grep -q '"failed_by": "expectation"' out.json || fail "the outage is not in the JSON"

# A script that prints nothing, catches all and clears $Error still has its needs.
cat >quiet.ps1 <<'END'
try { (Get-Cluster).AutoBalancerMode = 1 } catch { $Error.Clear() }
try { [Diagnostics.EventLog]::GetEventLogs() } catch { $Error.Clear() }
try { $null = New-Object -ComObject Microsoft.Update.Session } catch { $Error.Clear() }
$null = [Microsoft.Win32.Registry]::LocalMachine
$null = Test-Path \\files\logs
Import-Module ActiveDirectory -ErrorAction SilentlyContinue
$null = Invoke-Command hv2 { try { Get-WinEvent System } catch {} }
try { [Windows.Forms.MessageBox]::Show('done') } catch {}
try { Resume-ClusterNode -TargetNode hv2 } catch {}
Restart-Computer hv3; Start-Sleep 400; $null = Resume-ClusterNode hv3
END
expect_exit 4 "$orrery" script c.yaml quiet.ps1 --on hv3 --start rest.end --junit out.xml \
    --set 'timeline=[{at: 5min, pause-node: hv3, as: rest}]'
grep -q '^UNKNOWN  quiet.ps1:1: ' out || fail "the headline does not name the first need"
for line in 1 2 3 4 5 6 7 8 10; do
    grep -q "<error message=\"quiet.ps1:$line: " out.xml || fail "line $line of quiet.ps1 is no need"
done
! grep -q 'quiet.ps1:9: ' out.xml || fail "a parameter that Windows lacks too counts as a need"

# Each file that is not UTF-8 is named. Bytes of Windows-1252 in its code make the verdict unknown.
printf '# Pr\xfcfung\n. $PSScriptRoot/part.ps1\nImport-Module $PSScriptRoot/tools.psm1\nGet-Office\n& $PSScriptRoot/wide.ps1\n' >ansi.ps1
printf '\nGet-VM \x96Name web1\n' >part.ps1
printf 'function Get-Office { "B\xfcro" }\n' >tools.psm1
printf '\xff\xfe"\0\xfc\0"\0' >wide.ps1
expect_exit 4 "$orrery" script c.yaml ansi.ps1 --json out.json
expect_said 'the encoding of ansi.ps1 is not UTF-8, which affects only its comments'
expect_said 'part.ps1:2: its encoding is not UTF-8'
expect_said 'tools.psm1:1: its encoding is not UTF-8'
! grep -q wide.ps1 out.json || fail "a script in UTF-16 counts as misread"

echo 'Get-Date -Format HH:mm; throw "the check has failed"' >throws.ps1
expect_exit 1 "$orrery" script c.yaml throws.ps1 --start 90min --junit out.xml
expect_said '01:30'
expect_said 'FAIL  throws.ps1 ended with exit status 1: throws.ps1:1: the check has failed'
grep -q '<failure message="throws.ps1 ended' out.xml || fail "the failure is not in the JUnit file"

# The outputs name the errors that the script has survived, and its parameters without effect.
cat >survives.ps1 <<'END'
Get-VM nobody
$null = 1 / 0; "after a division: $?"
try { Get-VM caught -ErrorAction Stop } catch { $_ }
Get-VM redirected 2>$null
Invoke-CauRun prod -SuspendRetriesPerNode 2 -WhatIf
Get-VM silenced -ErrorAction SilentlyContinue
END
expect_exit 0 "$orrery" script c.yaml survives.ps1 --json out.json --junit out.xml
expect_said 'after a division: False'
expect_said 'went on after an error at survives.ps1:1: '
jq -e '.script | (.errors | map(split(":")[1])) == ["1", "2"] and (.notes[0] | test("^survives.ps1:5: .*-SuspendRetriesPerNode"))' \
    out.json >/dev/null || fail "wrong errors or notes: $(jq -c .script out.json)"
grep -q 'survives.ps1:2: ' out.xml || fail "the JUnit file lacks the errors"
grep -q SuspendRetriesPerNode out.xml || fail "the JUnit file lacks the notes"

# A script fails if its last command does, unless it chooses its own status.
while IFS='|' read -r status text; do
    echo "$text" >last.ps1
    expect_exit "$status" "$orrery" script c.yaml last.ps1 --json out.json </dev/null
    jq -e --argjson failed "$status" '.script | (.error | test("^last.ps1:1: ")) == ($failed == 1) and (.errors | length) == 1 - $failed' \
        out.json >/dev/null || fail "$text: $(jq -c .script out.json)"
done <<'END'
1|$null = Get-VM nobody
1|function Main { if ($true) { Get-VM nobody } }; Main
1|foreach ($name in 'web1', 'nobody') { Get-VM $name -ComputerName hv1 }
0|foreach ($name in 'nobody', 'web1') { Get-VM $name -ComputerName hv1 }
0|function Try-It { Get-VM nobody }; Try-It; 'done'
0|Get-VM nobody; exit 0
END

# These need no PowerShell.
expect_exit 2 "$orrery" script c.yaml throws.ps1 --start 'hv9.paused'
expect_said "--start: 'hv9.paused'"
expect_exit 4 "$orrery" script c.yaml throws.ps1 --start hv1.paused --limit 1min
expect_said 'it never started'
expect_exit 4 "$orrery" script c.yaml throws.ps1 --start hv1.paused --limit 1min --to-end --set end.at=20min --save long.yaml
grep -q '^end: {at: 1200' long.yaml || fail "--to-end does not reach the scenario's end"

mkdir temporary
mkfifo ready
echo '[IO.File]::WriteAllText("ready", "`n"); while ($true) { Start-Sleep -Milliseconds 1 }' >endless.ps1
TMPDIR=$PWD/temporary "$orrery" script c.yaml endless.ps1 --limit 8000h >out 2>&1 &
timeout 600 cat ready >/dev/null
kill -TERM $!
wait $!
status=$?
[[ $status == 143 ]] || fail "exit $status after SIGTERM"
expect_said 'UNKNOWN  endless.ps1: it was interrupted'
[[ -z $(ls -A temporary) ]] || fail "SIGTERM leaves $(ls temporary) behind"
