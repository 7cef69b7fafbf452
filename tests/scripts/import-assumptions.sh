#!/usr/bin/env bash
# Tests that what an import assumes becomes a caveat until it is corrected, and that each of its
# questions can fail.
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" || exit 1

caveats() { # FILE OPTION...; leaves a line for each caveat in `out`
    expect_exit 0 "$orrery" run "$@" --json run.json
    expect_exit 0 "$PYTHON" -c '
import json
for each in json.load(open("run.json"))["results"]:
    if each["kind"] == "caveat":
        print(each["name"], each["reason"])'
}

lacks() { # PATTERN
    ! grep -E -- "$1" out || fail "a caveat is left: $1"
}

# The files of an earlier release are renewed, and their correction of hv1 counts.
cp "$root"/tests/data/import/written-by-0.5.0/* .
expect_exit 0 "$orrery" import vms.csv -o site.yaml
expect_said 'changed clusters.cluster1.reboot: not set -> 5min'
[[ $(grep -cE '^(changed|added|removed) ' out) == 1 ]] || fail 'more has changed'
cmp -s site.yaml "$root/tests/data/import/written-by-0.5.0/site.yaml" || fail 'the corrections were changed'
caveats site-drain.yaml
expect_said 'guess/host-memory the scenario guesses the memory of hosts (hv2)'
expect_exit 4 "$orrery" run site-drain.yaml --strict

# A run has only the caveats that bear on it, and an estimate has them too.
expect_exit 0 "$orrery" check site-drain.yaml --resolved
mv out resolved.yaml
caveats resolved.yaml --scale 2
expect_said 'write to their memory (web)'
lacks 'boot-time|witness|host-nics'
caveats site-host-dies.yaml
expect_said 'take to boot (web)'
lacks 'guess/dirty'

# Another value, the same value from elsewhere, and null each end a guess.
for correction in nodes.hv2.memory={9GiB,32GiB} assumptions.host-memory=null; do
    caveats site-drain.yaml --set "$correction"
    lacks host-memory
done
printf '%s\n' 'extends: site-drain.yaml' 'vms: {web: {guest: {dirty: 1MB/s}}, mail: null}' 'assumptions: {members: null, gone: null}' >own.yaml
caveats own.yaml
lacks 'dirty|members|mail'
sed -i 's/^    rate: 10Gbit/    rate: 25Gbit/' site-imported.yaml
caveats site-drain.yaml
lacks network-rate
expect_exit 2 "$orrery" check site.yaml --set 'assumptions.mine={affects: moves}'
expect_said "needs 'guess' or 'left-out'"

for question in drain host-dies; do
    expect_exit 1 "$orrery" run "site-$question.yaml" --set nodes.hv2.memory=64MiB
done
expect_exit 1 "$orrery" run site-patch-night.yaml --set clusters.cluster1.quorum=static --set 'clusters.cluster1.no-vote=[hv2]'

# A single path fails the question about switches, on either side.
while read -r type holder side; do
    printf '%s\n' 'Name,Host,Memory (MB),Storage type' "web,hv1,32,$type" lone,hv1,32,local >"$type.csv"
    expect_exit 0 "$orrery" import "$type.csv"
    expect_exit 0 "$orrery" run "$type-switch-dies.yaml"
    expect_exit 1 "$orrery" run "$type-switch-dies.yaml" --set "$holder.portals=[$side]"
done <<'CASES'
iscsi sans.array iscsi-b
smb file-servers.filer iscsi-a
CASES

# NFS needs a team, as the question says.
sed s/smb/nfs/ smb.csv >nfs.csv
expect_exit 0 "$orrery" import nfs.csv
expect_exit 1 "$orrery" run nfs-switch-dies.yaml
printf '%s\n' 'file-servers: {filer: {portals: [iscsi-a]}}' 'networks: {iscsi-a: {switches: 2, team: 2}}' >>nfs.yaml
expect_exit 0 "$orrery" run nfs-switch-dies.yaml --set timeline.0.fault.switch=iscsi-a/1 --set timeline.1.fault.switch=iscsi-a/2

# Of a Compose project, only what a program can notice affects runs.
echo 'services: {a: {image: x, ports: ["80:80"], sysctls: {kernel.x: 1}}}' >compose.yaml
expect_exit 0 "$orrery" import compose.yaml -o shop.yaml
{ echo 'extends: site-drain.yaml'; sed -n '/^assumptions:/,/^networks:/p' shop.yaml | sed '$d'; } >own.yaml
caveats own.yaml
expect_said "left-out/project the scenario leaves out a's \"sysctls\""
lacks ports

# Corrections may remove a network that a later import no longer has.
printf '%s\n' 'extends: nfs.yaml' 'networks: {former: null}' >corrected.yaml
expect_exit 0 "$orrery" check corrected.yaml
