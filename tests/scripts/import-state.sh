#!/usr/bin/env bash
# Tests that the state of an exported cluster reaches runs, `validate`, and the comparison of two
# exports, and that each blemish has an override that mends it.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
cd "$scratch" || exit 1
firm=$root/tests/data/import/firm

export_of() { # FILE STATEMENTS; Python changes the export `e` of the cluster NORTH
    "$PYTHON" -c "import copy, json; e = json.load(open('$firm/north.json')); GIB = 1 << 30; DAY = 86400
e['hosts'] += [dict(copy.deepcopy(e['hosts'][0]), name=name) for name in ('HV3', 'HV4')]
hosts, vms = ({part['name']: part for part in e[key]} for key in ('hosts', 'vms'))
$2
json.dump(e, open('$1', 'w'))"
}
blemishes() { # FILE FIELD
    "$PYTHON" -c "import json
for each in json.load(open('$1'))['state']['blemishes']: print(each['$2'])"
}
common='e["clusters"][0]["witness_state"] = "Failed"
hosts["HV2"]["down_links"] = [{"network": "vSwitch", "member": 2, "adapter": "NIC2", "linked": False}]
vms["files"]["checkpoints"] = [{"name": "old", "age_s": 47 * DAY, "size_bytes": GIB}]
vms["label"].update(running=False); vms["label"]["settings"]["Get-ClusterGroup"] = {"State": "Failed"}'
export_of march.json "$common"'
e["exported"] = "2027-03-01 10:00"; e["volumes"][0]["free_bytes"] = 8 * GIB
hosts["HV3"]["settings"]["Get-ClusterNode"] = {"State": "Paused"}
vms["erp"].update(replica_state="Error", replica_health="Critical", replica_age_s=19 * DAY)'
export_of april.json "$common"'
e["exported"] = "2027-03-29 10:00"; e["volumes"][0]["free_bytes"] = 4 * GIB
hosts["HV4"]["settings"]["Get-ClusterNode"] = {"State": "Down"}
vms["erp"].update(replica_state="Error", replica_health="Critical", replica_age_s=47 * DAY)'

expect_exit 0 "$orrery" import march.json "$firm/south.json" -o firm.yaml
expect_exit 0 "$orrery" validate firm.yaml --only state --json march-checks.json
for said in Resume-ClusterNode Resume-VMReplication Start-ClusterGroup NIC2 '19 days' '47 days' witness 'The export is of'; do
    expect_said "$said"
done

# The overrides of all blemishes together leave none.
mapfile -t overrides < <(blemishes march-checks.json override | sed 's/^/--set\n/')
((${#overrides[@]} >= 14)) || fail 'blemishes are missing'
expect_exit 0 "$orrery" validate firm.yaml --only state --json mended.json "${overrides[@]}"
expect_exit 0 "$PYTHON" -c "import json, sys; sys.exit(json.load(open('mended.json'))['state']['blemishes'] or 0)"

expect_exit 0 "$orrery" import april.json "$firm/south.json" -o firm.yaml
mv out import.out
expect_exit 0 "$orrery" validate firm.yaml --only state --since march-checks.json
for file in import.out out; do
    [[ $(grep -oE '^ *(new|worse|mended)\b' "$file" | uniq | xargs) == 'new worse mended' ]] || fail "the changes are out of order in $file"
done

# Under Proxmox VE, a move fails at once if the guest's job has stopped.
cat >job.yaml <<END
extends: $root/scenarios/proxmox/worlds/zfs.yaml
timeline: [{at: 30s, live-migrate: {vm: db, to: pve3}, as: move}]
END
for state in error no-copy; do
    expect_exit 0 "$orrery" run job.yaml --set "vms.db.replica.state=$state" --set 'expect=[move.outcome == failed, db.replica.cycles == 0]'
    expect_said 'did not move'
done

# A state is no event of a run.
echo '{extends: firm.yaml, scale: auto, end: {at: 5s}}' >quiet.yaml
expect_exit 0 "$orrery" run quiet.yaml
[[ $(grep -c '^ *At the start' out) == 1 ]] || fail 'the report does not give the state once'
! grep -E 'start-state|at 0 s' out || fail 'the report has a state as an event'

# A role's disk outside ClusterStorage ties it to its host, also beside a replica. Two hosts may each have a
# file of the same path. It is a guess unless the drive cannot be a cluster disk.
export_of local.json 'for host in hosts.values(): host["drives"] = [{"name": "D:", "size_bytes": 900 * GIB, "free_bytes": 600 * GIB}]
for name, drive in {"erp": "D:", "cad": "d:", "dc": "C:", "files": "S:", "label": r"\\?\Volume{1}"}.items():
    vms[name]["disks"].append({"path": drive + r"\VMs\data.vhdx", "size_bytes": 7 * GIB})'
expect_exit 0 "$orrery" import local.json "$firm/south.json" -o local.yaml
[[ $(grep -c 'size: 7GiB, as: vhdx}' local-imported.yaml) == 5 ]] || fail "a disk on a host's drive is not local"
[[ $(grep -A2 'not on a cluster disk' local-imported.yaml | grep -oP ' of: \K.*' | sort | xargs) == 'files label' ]] ||
    fail 'the wrong local disks are guesses'

# A VM that is no role keeps its disk on the volume, and so shares the fate of the array. It runs on
# after its host has been cut off, and has joined the cluster again.
export_of outside.json 'vms["files"]["clustered"] = False; vms["files"]["host"] = "HV4"'
expect_exit 0 "$orrery" import outside.json -o outside.yaml
! grep -q disk-place outside-imported.yaml || fail 'the place of a disk on a volume is a guess'
while IFS='|' read -r fault expectation; do
    echo "{extends: outside.yaml, scale: auto, timeline: [{at: 20s, fault: $fault}], end: {at: 7min}, expect: [$expectation]}" >outside-run.yaml
    expect_exit 0 "$orrery" run outside-run.yaml
done <<'END'
{machine: array, crash: true, for: 50s}|files.io.longest-stall > 45s, files.state == running
{link: 'HV4/*', down: true, for: 5min}|files.node == HV4, files.state == running, files.restarts == 0
END

# Such a VM needs its host to be a member, so no oracle demands that it runs without.
cat >member.yaml <<'END'
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans: {array: {portals: [storage], disks: [10GiB], luns: {vms: 1GiB}}}
nodes: {node1..node3: {memory: 1GiB, nics: [lan, storage]}}
clusters: {office: {nodes: node*, volumes: {Volume1: array/vms}}}
vms: {lone: {node: node2, memory: 1MiB, disks: [{size: 16MiB, place: office/Volume1, as: vhd}], guest: {io: [{rate: 1/s, writes: 100%}]}}}
timeline: [{at: 2s, fault: {link: node2/lan, down: true}}, {at: 60s, checkup: {new-order: false}, as: look}]
end: {when: look.end}
expect: [lone.state == paused, look.outcome == succeeded]
END
expect_exit 0 "$orrery" run member.yaml

# Commands have the real names of parts that two sites name alike. Two more blemishes need rules and a share.
export_of twins.json 'e["clusters"][0].update(witness="share", witness_server="FILES.example.com")
for name in ("erp", "files"): vms[name].update(host="HV1", rules=[{"kind": "AntiAffinity", "name": "apart"}])
e["networks"].append({"name": "DMZ"}); vms["dc"]["networks"] = ["DMZ"]
for name in ("HV1", "HV2", "HV3"): hosts[name]["switches"].append("DMZ")
hosts["HV2"]["down_links"] = [{"network": "vSwitch", "member": 2, "linked": False}]
vms["dc"]["checkpoints"] = [{"name": "old", "age_s": 47 * DAY, "size_bytes": GIB}]'
sed 's/NORTH/WEST/g; s/"id": "/"id": "0/g' twins.json >west.json
expect_exit 0 "$orrery" import twins.json west.json -o twins.yaml
expect_exit 0 "$orrery" validate twins.yaml --only state --json twins-checks.json
expect_said 'dc (WEST) has a checkpoint'
[[ $(blemishes twins-checks.json kind | uniq -c | xargs) == '2 down-link 2 missing-switch 2 redirected 2 checkpoint 2 excluded-disk 2 inner-witness 2 same-host' ]] || fail 'the twins have other blemishes'
! grep -E "'[^' ]+ \(WEST\)'|'WEST-" out || fail 'a command has a name that the import has made up'
! grep -E '(virtual switch|team|cable) WEST-' twins-checks.json || fail 'a network has a made-up name'
mapfile -t overrides < <(blemishes twins-checks.json override | sed 's/^/--set\n/')
expect_exit 0 "$orrery" validate twins.yaml --only state --json mended.json "${overrides[@]}"
[[ -z $(blemishes mended.json key) ]] || fail 'an override of the twins leaves its blemish'

# The remedies of an import name the product's steps, and those of a stand-in name no other product's.
expect_exit 0 "$orrery" validate outside.yaml --only setup
expect_said Add-ClusterVirtualMachineRole
expect_exit 0 "$orrery" validate outside.yaml --only system.witness
expect_said 'is a disk'
expect_exit 0 "$orrery" validate outside.yaml --only setup --set clusters.NORTH.stands-for=vSphere
! grep -E 'Add-Cluster|`cluster' out || fail 'a stand-in has a command or a key in its remedy'
expect_exit 0 "$orrery" validate firm.yaml --only state --set clusters.NORTH.stands-for=vSphere
expect_said 'no model of vSphere'
! grep -E '[a-z]-(VM|Cluster)' out || fail 'a stand-in has commands of Hyper-V'

# Under Proxmox VE, commands take a guest's ID from `ha.sid`, also on a host without a cluster.
cat >apart.yaml <<'END'
exported: '2027-03-01 10:00'
networks: {lan: 10Gbit/s}
nodes: {pve1..pve3: {memory: 8GiB, nics: [lan]}, lone: {memory: 8GiB, nics: [lan], overcommit: true}}
clusters: {lab: {nodes: pve*, version: proxmox, ha: {rules: [{resources: [a, b], affinity: negative}]}}}
vms:
  a: {cluster: lab, node: pve1, memory: 1GiB, ha: {sid: 'vm:100'}}
  b: {cluster: lab, node: pve1, memory: 1GiB, ha: {sid: 'vm:101'}}
  c: {node: lone, memory: 1GiB, lock: backup, ha: {sid: 'ct:102', state: ignored}}
END
expect_exit 0 "$orrery" validate apart.yaml --only state
expect_said 'ha-manager migrate vm:101 pve2'
expect_said 'pct unlock 102'

# The free space that was measured holds, although the disks and the state files explain more than
# what is used, as they do on a deduplicated volume. So no running VM is paused at the start.
export_of tight.json 'used = sum(d["size_bytes"] if d.get("fixed") else d.get("used_bytes", 0) for vm in e["vms"] for d in vm["disks"])
e["volumes"][0].update(size_bytes=used * 21 // 20 + 4 * GIB, free_bytes=2 * GIB)
for vm in e["vms"]: vm["settings"].setdefault("Get-VM", {})["AutomaticStopAction"] = "Save"'
expect_exit 0 "$orrery" import tight.json -o tight.yaml
expect_exit 0 "$orrery" check tight.yaml
! grep -q 'state files' out || fail "the state files have no room: $(<out)"
