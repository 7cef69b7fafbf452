#!/usr/bin/env bash
# Tests a repeated `orrery import` of a cluster that has lost parts, of another cluster, and the order
# in which it lists changes.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
cd "$scratch" || exit 1

# ---- corrections of what the inventory has lost ----
export_of() { # FILE STATEMENTS; Python changes the export `e` of the cluster NORTH
    "$PYTHON" -c "import json; e = json.load(open('$root/tests/data/import/firm/north.json'))
vms = {vm['name']: vm for vm in e['vms']}; $2; json.dump(e, open('$1', 'w'))"
}
export_of full.json 'e["hosts"].append(dict(e["hosts"][0], name="HV3"))
e["volumes"].append(dict(e["volumes"][0], name="Third", path="C:\\ClusterStorage\\Volume3"))'
export_of less.json 'e["vms"].remove(vms["label"]); del vms["erp"]["replica_server"]; vms["cad"]["devices"] = 0'
while IFS='|' read -r correction lost applied; do
    rm -f lost*.yaml
    expect_exit 0 "$orrery" import full.json -o lost.yaml
    echo "$correction" >>lost.yaml
    expect_exit 0 "$orrery" check lost.yaml --resolved
    mv out resolved.before
    for _ in 1 2; do
        expect_exit 0 "$orrery" import less.json -o lost.yaml
        expect_said "set aside: the inventory has lost $lost"
    done
    expect_exit 0 "$orrery" check lost-drain.yaml --resolved
    expect_said "$applied"
    ! grep -E '^  (HV3|label):' out || fail "a lost part has returned by: $correction"
    expect_exit 0 "$orrery" import full.json -o lost.yaml
    expect_exit 0 "$orrery" check lost.yaml --resolved
    cmp -s out resolved.before || fail "this does not apply again: $correction"
done <<'CASES'
vms: {label: {failover: {boot-time: 77s}}, dc: {failover: {boot-time: 78s}}}|vms.label|78s
vms: {label: null, dc: {vcpus: 7}}|vms.label|vcpus: 7
vms: {lab*: {vcpus: 6}, d*: {vcpus: 7}}|vms.label|vcpus: 7
nodes: {HV1..HV3: {cores: 7}}|nodes.HV3|cores: 7
vms: {erp: {vcpus: 7, replica: {every: 5min}}}|vms.erp.replica|vcpus: 7
vms: {cad: {vcpus: 7, migration: null, devices-on: null}}|vms.cad.devices-on|vcpus: 7
vms: {dc: {vcpus: 7, node: HV3}}|nodes.HV3|vcpus: 7
vms: {dc: {failover: {preferred-owners: [HV3, HV2]}}}|nodes.HV3|preferred-owners: [HV2]
vms: {dc: {vcpus: 7, failover: {start-after: [label]}}}|vms.label|vcpus: 7
vms: {dc: {vcpus: 7, disks: [{size: 1GiB, place: NORTH/Volume3}]}}|clusters.NORTH.volumes.Volume3|vcpus: 7
clusters: {NORTH: {isolation: 77s, volumes: {Volume3: {direct-io: false}}}}|clusters.NORTH.volumes.Volume3|77s
sans: {array: {luns: {Volume3: 50GiB, Volume1: 77GiB}}}|sans.array.luns.Volume3|77GiB
CASES

# That holds for a file between the corrections and the import too, but not for an expectation.
echo 'extends: lost-between.yaml' >lost.yaml
printf '%s\n' 'extends: lost-imported.yaml' 'nodes: {HV3: {memory: 9GiB}}' >lost-between.yaml
expect_exit 0 "$orrery" import less.json -o lost.yaml
expect_said 'lost-between.yaml:2:9'
expect_exit 2 "$orrery" check lost.yaml --set 'expect=[HV3.state == up]'
echo 'assumptions: {set-aside: null}' >>lost-between.yaml
expect_exit 0 "$orrery" check lost.yaml
expect_said ' 3 nodes'

# A wildcard that has never matched is an error with its place.
echo 'vms: {none*: {vcpus: 2}}' >>lost.yaml
expect_exit 1 "$orrery" import less.json -o lost.yaml
expect_said "lost.yaml:2:7: 'none*' matches no name"

# Release 0.8.0 has named the lost parts in comments, and left corrections that did not load.
cp "$root"/tests/data/import/lost-in-0.8.0/* .
expect_exit 2 "$orrery" check fax.yaml
expect_exit 0 "$orrery" import fax.csv
expect_said 'set aside: the inventory has lost vms.fax'

# ---- another system under the same name ----
table() { # FILE ROW...
    printf '%s\n' 'Name,Host,Cluster,Memory GB' "${@:2}" >"$1"
}
table first.csv a,h1,C,1 b,h2,C,1 c,h2,C,1
table other.csv a,x1,X,1 y,x2,X,1 z,x2,X,1
table namesakes.csv x,h1,X,1 y,h2,X,1
table new-hosts.csv a,n1,C,1 b,n2,C,1 c,n2,C,1
table alike.csv a,x1,X,1 b,x2,X,1 c,x2,X,1
table renamed.csv a,H1.example.com,X,1 b,H2.example.com,X,1
table no-hosts.csv a,,,1 b,,,1
table other-without-hosts.csv x,,,1 y,,,1
export_of other-id.json 'e["clusters"][0]["id"] = "1"; [vm.update(name="x" + vm["name"]) for vm in e["vms"]]'
while read -r earlier later outcome; do
    rm -rf same && mkdir same
    expect_exit 0 "$orrery" import "$earlier" -o same/s.yaml
    echo 'organisation: Mine' >>same/s.yaml
    cat same/s-imported.yaml >imported.before
    if [[ $outcome != accepted ]]; then
        before=$(cksum same/*)
        expect_exit 2 "$orrery" import "$later" -o same/s.yaml
        expect_said 'has none of its hosts'
        [[ $(cksum same/*) == "$before" ]] || fail "$later has changed the files of $earlier"
        expect_exit 0 "$orrery" import "$later" -o same/s.yaml --force
        cmp -s imported.before same/s-imported.yaml.1.bak || fail "$later has left no copy of $earlier"
    else
        expect_exit 0 "$orrery" import "$later" -o same/s.yaml
    fi
    kept=same/s.yaml
    [[ $outcome != replaced ]] || kept=same/s.yaml.1.bak
    [[ $(grep -l Mine same/*) == "$kept" ]] || fail "after $later, the corrections are not just in $kept"
done <<'CASES'
first.csv other.csv replaced
first.csv namesakes.csv replaced
first.csv alike.csv replaced
no-hosts.csv other-without-hosts.csv replaced
full.json other-id.json replaced
first.csv new-hosts.csv corrected
first.csv renamed.csv accepted
no-hosts.csv first.csv accepted
CASES

# A forgotten export costs no inventory.
expect_exit 0 "$orrery" import full.json "$root/tests/data/import/firm/west.json" -o two.yaml
cp two-imported.yaml imported.before
expect_exit 0 "$orrery" import full.json -o two.yaml
cmp -s imported.before two-imported.yaml.1.bak || fail 'a whole cluster is gone without a copy'

# Nor does a cluster whose name and hosts merely have the same names.
table twin.csv x,h1,C,1 y,h2,C,1
expect_exit 0 "$orrery" import first.csv -o twin.yaml
expect_exit 0 "$orrery" import twin.csv -o twin.yaml
expect_said 'as twin-imported.yaml.1.bak'

# ---- what matters comes first, and moves and drift have a line each ----
export_of march.json 'e["hosts"][1]["settings"]["Get-ClusterNode"]["State"] = "Paused"'
export_of april.json 'e["vms"].remove(vms["label"]); e["hosts"][0]["memory_bytes"] *= 2; vms["dc"]["host"] = "HV2"
vms["erp"]["settings"]["Get-VM"] = {"ReplicationHealth": "Critical"}; vms["files"]["disks"][0]["size_bytes"] *= 2
[(vm.update(load_percent=1), vm["disks"][0].update(used_bytes=99 << 20)) for vm in e["vms"]]'
expect_exit 0 "$orrery" import march.json -o month.yaml
"$orrery" import april.json -o month.yaml 2>/dev/null | grep -Ev '^(wrote|next)' | sed 's/: \[.*//' >changes
diff - changes <<'END' || fail 'the changes are listed otherwise'
mended    HV2 is no longer paused
new for erp: ReplicationHealth of Get-VM is Critical
changed nodes.HV1.memory: 16GiB -> 32GiB
removed vms.label
changed vms.files.disks
moved dc to HV2
readings have drifted: the load of 4 VMs, the used space of 3 disks
END
