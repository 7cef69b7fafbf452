#!/usr/bin/env bash
# Tests the part of a patch night's page that is meant for a change request, and --since.
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" || exit 1
released=$root/tests/data/released/patch-night-0.5.0.json

cat >world.yaml <<'END'
name: patch night
window-start: '23:57'
networks: {lan: 1Gbit/s}
nodes: {n1..n3: {memory: 64MiB, nics: [lan]}}
clusters: {c: {nodes: n*, quorum: static}}
vms:
  gpu: {cluster: c, node: n2, memory: 1MiB, migration: none, failover: {boot-time: 30s}}
  web: {cluster: c, node: n1, memory: 1MiB}
end: {after-last: 1s, at-most: 1h}
END

night() { # TIMELINE OPTION...; leaves the text of the request in `out`
    expect_exit "${status:-0}" "$orrery" run world.yaml --set "timeline=[$1]" --set 'expect=[c.quorum]' --html page.html "${@:2}"
    expect_exit 0 "$PYTHON" -c '
import xml.etree.ElementTree as tree
request = tree.parse("page.html").find(".//*[@class=\"request\"]")
print(*" ".join(request.itertext()).split())'
}

says() { # PATTERN...
    local pattern
    for pattern in "$@"; do
        grep -qE -- "$pattern" out || fail "the page lacks '$pattern': $(<out)"
    done
}

blocks='{at: 10s, patch: {cluster: c, reboot: 2min}, as: night}'
stops=${blocks/2min/2min, unmovable: shut-down}

# Three reboots of 2 min and a boot of 30 s end in the seventh minute.
night "$stops" --json first.json
says 'lasts from 23:57 to 00:04 \+1d' '1 VM is interrupted' '23:59:0. 00:01:3. \+1d 2 min 3. s gpu n2 reboots' 'Nothing blocks it\.' \
    '23:57:0. 23:59:0. [^:]* c no vote to spare' 'For 6 min' 'is shut down with its host, and is listed above'
night "$stops" --set 'vms.web={cluster: c, node: n1, memory: 40MiB}' --set 'vms.db={cluster: c, node: n3, memory: 40MiB}' \
    --set "timeline=[$stops, {when: night.end, patch: {cluster: c, reboot: 2min, unmovable: shut-down}}]"
says 'min[0-9 s]* in [2-6] periods c no vote to spare'
# Without one of three nodes, the crash of a QDevice with two votes would cost the quorum.
night "$stops" --set 'clients={arbiter: {nics: [lan]}}' --set 'clusters.c={nodes: n*, version: proxmox, witness: arbiter}'
says 'no vote to spare'
# A quorum that is already lost is more than a missing spare vote.
night "$stops, {at: 30s, fault: {machine: n3, crash: true, for: 1min}}"
says '23:57:0. 23:57:[23]. [^:]* c no vote to spare' '23:57:[23]. 23:58:[23]. [^:]* c quorum is lost'
# A limit that holds only without a boot is among the things that the page takes for granted.
night "$stops" --set 'vms.gpu.failover={}' --set 'expect=[gpu.away < 150s]' --set 'accept=[missing-input]'
says 'takes for granted.*gpu.away rests on a missing input.*boot-time.*accepted'
night "$stops" --since first.json
says 'No figure .* differs'
night "$stops" --since first.json --set 'vms.big={node: n3, memory: 48MiB, label: <b>&}' --set vms.web.memory=20MiB
says 'big: new - VM, 48.0 MiB, longest downtime 2 min' 'web: memory 1.00 MiB 20.0 MiB' 'c: risk - no memory to spare' '<b>& n3 reboots'
status=4 night "$blocks" --since first.json --set 'vms.more2={cluster: c, node: n2, memory: 1MiB, migration: none}' \
    --set 'vms.more3={cluster: c, node: n3, memory: 1MiB, migration: none}'
says 'The work is blocked' 'With unmovable: shut-down' 'n2: gpu cannot move' 'n2: more2 cannot move' 'n3: more3 cannot move' 'night: outcome succeeded failed'
night "$stops" --since "$released"
says 'night: outcome failed succeeded' 'night: nodes patched 1 3' 'gpu: longest downtime none 2 min 3' 'risks are not compared'

# With five nodes, only placement rules put web at risk. Each node is out for 2 min, in the order of the names.
five=(--set 'nodes.n4={memory: 64MiB, nics: [lan]}' --set 'nodes.n5={memory: 64MiB, nics: [lan]}')
db='vms.db={cluster: c, node: n3, memory: 1MiB'
while IFS='|' read -r said one two three; do
    night "${stops/reboot/nodes: [n4, n5], reboot}" "${five[@]}" --set "$one" ${two:+--set "$two"} ${three:+--set "$three"}
    says "$said"
done <<CASES
always allow|vms.web.failover={possible-owners: [n1, n4, n5]}
For 2 min.* 23:59:0. 00:01:0. [^:]* no other host may take web.* n2, n3, n4 are barred by its rules; n5 is out of service|vms.web.failover={possible-owners: [n1, n5]}
For 2 min.* may take web.* n3 is short of memory|vms.web={cluster: c, node: n1, memory: 24MiB, failover: {possible-owners: [n1, n3, n5]}}|${db/1MiB/48MiB}}
always allow|vms.web.failover={possible-owners: [n1, n3, n5], anti-affinity: a}|$db, failover: {anti-affinity: a}}
For 2 min.* may take web.* n3 is barred by anti-affinity|vms.web.failover={possible-owners: [n1, n3, n5], anti-affinity: a}|$db, failover: {anti-affinity: a}}|clusters.c.failover={strict-anti-affinity: true}
For 2 min.* may take web|clusters.c={nodes: n*, version: proxmox, ha: {rules: [{resources: [web], nodes: {n1: 2, n5: 1}, strict: true}]}}|vms.gpu.migration=live
For 2 min.* may take web.* n2, n3, n4 are without its devices|clusters.c.version=proxmox|vms.web.devices-on=[n1, n5]|vms.gpu.migration=live
For 4 min.* may take gpu.* n1, n3, n4, n5 are without its devices|clusters.c.version=proxmox
CASES

# A rule counts only while it holds. The patch ends before the owners change.
night "${stops/reboot/nodes: [n4, n5], reboot}, {at: 10min, configure: {part: web, set: {failover.possible-owners: [n1, n4, n5]}}}" \
    "${five[@]}" --set 'vms.web.failover={possible-owners: [n1, n5]}'
says 'For 2 min.* no other host may take web'

# Outages that do not overlap get rows of their own, and the guesses follow the risks.
echo 'assumptions: {a: {guess: much, affects: moves, cases: [{of: gpu, key: migration, value: none, note: it has a dongle}]}}' >>world.yaml
night "$stops" --set clusters.c.version=proxmox \
    --set 'vms.dns1..dns2={cluster: c, node: n1..n2, memory: 1MiB, migration: restart, failover: {boot-time: 10s}}' \
    --set 'vms.ct1..ct3={cluster: c, node: n3, memory: 1MiB, migration: restart, failover: {boot-time: 10s}}'
says 'Who is down .* stays there: it has a dongle .* What blocks it .* at risk .* guesses much'
! grep -qE 'dns1(,| and) dns2|guesses much.*guesses much|VMs were down' out || fail "the page joins or repeats: $(<out)"
sed -i '/^assumptions/d' world.yaml

# A window is not over while a VM is down, and covers a procedure that the timeline spells out.
night "${blocks/reboot/nodes: [n1], reboot}" --set 'vms.lone={node: n1, memory: 1MiB}'
says 'is not over when the run ends at .*: lone is still down'
night "{at: 10s, power: {machine: gpu, do: power-off}}, ${blocks/10s/70s}, {when: night.end, power: {machine: gpu, do: power-on}}" --set end.after-last=1min
says 'lasts from 23:56 to 00:04 \+1d' '23:56:00 00:03:3. \+1d' # `window-start` is the time of the patch.
status=4 night '{at: 10s, drain: n2, as: out}, {at: 1min, return: out}'
says 'The work is blocked' 'the drain of n2: gpu cannot move'

# A caveat stands on the sheet, and takes the place of each denial that it concerns, even if it is accepted.
quiet=("${stops/reboot/nodes: [n1], reboot}" "${five[@]}")
while IFS='|' read -r effect denials; do
    night "${quiet[@]}" --set "assumptions.a={guess: <b>much, affects: $effect, cases: [{of: web}]}" --set 'accept=[guess/a]'
    says 'guesses <b>much \(web\)'
    [[ $(grep -oE 'No VM is|Nobody|No other|Nothing blocks|always allow' out | xargs) == "$denials" ]] || fail "$effect: $(<out)"
done <<'CASES'
speed|No VM is Nobody Nothing blocks always allow
failover|No VM is Nobody Nothing blocks
moves|always allow
redundancy|
restarts|Nothing blocks always allow
CASES
says '1 VM is interrupted' 'unknown web it is a container'

# An estimate neither states nor denies a pause that its margin leaves open.
printf '%s\n' Name,Host,Platform,RAM v{1..4},p1,pve,2048 w,p2,pve,2048 {pay,roll},p2,pve,much >vms.csv
expect_exit 0 "$orrery" import vms.csv
"$orrery" run vms-patch-night.yaml --scale 512 --set 'timeline.night.patch={cluster: pve, nodes: [p1], reboot: 1min}' \
    --set 'nodes.p3={memory: 32GiB, nics: [lan, iscsi-a]}' --set 'clusters.pve.nodes=p*' --set=vms.v{1..4}.disks.0.as=vhdx --quiet --html out 2>/dev/null
says 'cannot tell whether a VM pauses' 'the row of pay' 'the row of roll'

# A loss of the network differs from last time, and so does a longer one.
outside=(--set networks.front=1Gbit/s --set 'nodes.n1..n3.nics=[lan, front]' --set 'vms.web.nics=[front]' --set 'clients.user.nics=[front]')
night "$stops, {at: 20s, fault: {switch: front, crash: true, for: 30s}}" "${outside[@]}" --since first.json --json gap.json
says 'web: down - user cannot reach'
night "$stops, {at: 20s, fault: {switch: front, crash: true, for: 50s}}" "${outside[@]}" --since gap.json
says 'web: all gaps in its networks 3[0-9.]* s 5[0-9.]* s'

# A volume that is offline interrupts its VMs, even if they make no request.
night '{at: 10s, patch: {cluster: c, nodes: [n3], reboot: 30s}}' --set clusters.c.version=proxmox --set 'nodes.n1..n3.disks=[4GiB]' \
    --set 'clusters.c.pool={disks: n*/disk*, ceph: {network: lan}}' --set 'clusters.c.volumes={rbd: {size: 1GiB, mirror: 3, min-size: 3}}' \
    --set 'vms.web.disks=[{size: 16MiB, place: c/rbd}]'
says 'web the VM is without its disk on c/rbd' 'Ceph lacks a copy, which blocks its disks'

cp first.json kept.json
head -c 300 first.json >cut.json
echo '[]' >list.json
head -c 2000001 /dev/zero | tr '\0' , >dense.json
while IFS='|' read -r options said; do
    # shellcheck disable=SC2086
    expect_exit 2 "$orrery" run world.yaml $options
    expect_said "$said"
done <<'CASES'
--since first.json --json ./first.json|would replace the report
--since cut.json|cut.json:
--since list.json|it lacks 'metrics'
--since dense.json|more than 2000000 values
--since page.html|page.html:1:1
--since none.json|none.json
--set window-start='24:00'|needs a time of day
--set window-start=10pm|needs a time of day
CASES
cmp -s first.json kept.json || fail 'the earlier report was changed'
echo '{"schema": 1, "verdict": "", "orders": [1, {}], "window": {"risks": [2], "blockers": 3, "length_ns": -5}, "metrics": {"web.memory_bytes": []}}' >odd.json
night "$stops" --since odd.json
