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
mapfile -t overrides < <("$PYTHON" -c "import json
for each in json.load(open('march-checks.json'))['state']['blemishes']: print('--set', each['override'], sep='\n')")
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
