#!/usr/bin/env bash
# Tests the import of several exports of Hyper-V, and corrections with ranges and wildcards. The firm
# has three clusters with the same names in each, replicas in both directions, and a standalone host.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
cd "$scratch" || exit 1
cp "$root"/tests/data/import/firm/*.json .

import() { # FILE...; writes firm.yaml
    expect_exit 0 "$orrery" import "$@" -o firm.yaml
}

has() { # FILE TEXT...
    local text
    for text in "${@:2}"; do
        grep -qF -- "$text" "$1" || fail "$1 lacks: $text"
    done
}

lacks() { # FILE PATTERN
    ! grep -E -- "$2" "$1" || fail "$1 has: $2"
}

edit() { # FROM TO STATEMENTS; Python changes the export `e`
    "$PYTHON" -c "import json; e = json.load(open('$1')); $3; json.dump(e, open('$2', 'w'))"
}

expect_exit 0 "$PYTHON" "$root/tests/lib/tools/export_coverage.py" "$orrery"

# ---- each export is a site, with its own names ----
import north.json south.json west.json vault.json
expect_said 'with 7 hosts and 10 VMs'
expect_said 'the export does not ask for'
lacks out 'old export'
has firm-imported.yaml "label: \"SOUTH's array\"" 'SOUTH-site: [SOUTH-HV1, SOUTH-HV2, array-2]' 'nics: [WEST-vSwitch, WEST-iscsi-a, WEST-iscsi-b]' \
    'wan-NORTH-SOUTH: {between: [vSwitch, SOUTH-vSwitch]' 'wan-WEST-VAULT:' "label: 'erp (SOUTH)'" \
    'to: SOUTH, every: 30s, points: 0, place: SOUTH/Volume2' 'to: NORTH,' 'to: VAULT,' 'resync: {from: 79200s, for: 28800s}' \
    'resync: manual' 'replicate: false' 'start-after: [dc]' 'cds: [SOUTH/Volume1]' 'live-from: medium' 'offline-action: shut-down' \
    'migration: {max-per-pair: 1, max-at-once: 1}' 'migration: {max-per-pair: 3}' 'migration: {max-per-pair: 2}' 'team: 2'
[[ $(sed -n '/^networks:/,/iscsi/s/.*rate: //p' firm-imported.yaml | xargs) == '25Gbit/s 10Gbit/s 1Gbit/s 1Gbit/s' ]] ||
    fail 'the switches do not have their own rates'
for question in site-lost site-lost-SOUTH-site site-lost-WEST-site; do
    # The VMs without a replica fail the question, until their owner gives them up.
    expect_exit 1 "$orrery" run "firm-$question.yaml" --json lost.json
    [[ $(jq -r .failed_by lost.json) == harm ]] || fail "$question fails for another reason"
    sed -E 's/^# (accept:|  - still-down)/\1/' "firm-$question.yaml" >given-up.yaml
    echo '  - lost-storage/erp' >>given-up.yaml # At one site, a disk of erp is not replicated.
    expect_exit 0 "$orrery" run given-up.yaml
done
for question in drain-SOUTH patch-night-WEST; do
    expect_exit 0 "$orrery" run "firm-$question.yaml" --scale 16
    lacks out 'not trusted'
done

# ReFS redirects all hosts but the coordinator. An ISO and a device keep their VMs on their host.
expect_exit 0 "$orrery" run firm.yaml --set 'end={at: 20s}' --set 'expect=[files.io.way == redirected, dc.io.way == direct]'
expect_exit 0 "$orrery" run firm.yaml --scale 16 --set 'timeline=[{at: 10s, drain: HV2, as: out, outcome: failed}]' \
    --set 'expect=[out.failed == 2]' --set 'accept=[doubtful-estimate]'

# A real replica server is not enlarged for its replicas, and so the question fails.
edit vault.json small.json 'e["hosts"][0]["memory_bytes"] = 1 << 29'
import west.json small.json
expect_said 'removed firm-patch-night-SOUTH.yaml'
expect_said 'removed firm-site-lost-WEST-site.yaml'
expect_exit 1 "$orrery" run firm-site-lost.yaml --scale 16

# One cluster keeps its plain names and has no site, also if it is chosen from several.
for files in south.json 'north.json south.json --cluster SOUTH'; do
    rm firm*.yaml
    # shellcheck disable=SC2086 # several words
    import $files
    expect_said 'this replica server, which no file describes'
    expect_said 'the replicas that it keeps of VMs which are not imported'
    lacks firm-imported.yaml '^sites:|^lines:|SOUTH-|25Gbit'
done

# ---- several files of one cluster or host describe it once ----
edit north.json first.json 'e["hosts"] = e["hosts"][:1]; e["vms"] = [vm for vm in e["vms"] if vm["host"] == "HV1"]'
edit north.json second.json 'e["hosts"] = e["hosts"][1:]; e["vms"] = [vm for vm in e["vms"] if vm["host"] == "HV2"]'
edit west.json lone.json 'e["clusters"] = e["volumes"] = []; [h.pop("cluster") for h in e["hosts"]]; [vm.update(clustered=False) for vm in e["vms"]]'
while read -r whole parts; do
    expect_exit 0 "$orrery" new --from "$whole" -o whole.yaml --force
    # shellcheck disable=SC2086 # several words
    expect_exit 0 "$orrery" new --from $parts -o parts.yaml --force
    expect_said 'again; for what two files list'
    diff <(sed '/^assumptions:/,$d' whole.yaml | sort) <(sed '/^assumptions:/,$d' parts.yaml | sort) || fail "$parts differ from $whole"
done <<'CASES'
north.json north.json north.json
north.json first.json second.json
lone.json lone.json lone.json
CASES

# A standalone host is one host under any of its names, in one file or in two.
edit lone.json short.json 'e["hosts"] = e["hosts"][:1]; e["vms"] = e["vms"][:1]'
while read -r first name said; do
    edit "$first" alias.json "e = json.loads(json.dumps(e).replace('HV1', '$name').replace('VAULT', '$name'))"
    edit "$first" both.json 'other = json.load(open("alias.json")); [e[key].extend(other[key]) for key in ("hosts", "vms", "replicas")]'
    for files in "$first alias.json" "alias.json $first" both.json; do
        # shellcheck disable=SC2086 # several words
        expect_exit 0 "$orrery" new --from $files -o alias.yaml --force
        expect_said "$said"
    done
done <<'CASES'
short.json hv1.corp.example with 1 host and 1 VM
short.json 192.0.2.7 with 1 host and 1 VM
short.json HV1 with 1 host and 1 VM
short.json HV9 with 2 hosts and 2 VMs
vault.json vault.west.example with 1 host and 0 VMs
CASES
edit short.json branch.json 'e = json.loads(json.dumps(e).replace("HV1", "hv1.branch.example")); e["vms"][0]["id"] = "other"'
expect_exit 0 "$orrery" new --from short.json branch.json -o alias.yaml --force
expect_said 'with 2 hosts and 2 VMs'
expect_exit 2 "$orrery" import west.json short.json -o -
expect_said 'both as a node of WEST and as a standalone host'
edit west.json moving.json 'e["vms"].append(dict(e["vms"][0], host="HV2"))'
expect_exit 0 "$orrery" new --from moving.json -o alias.yaml --force
expect_said 'and 2 VMs'

# ---- Hyper-V gives a VM's load as a share of its host ----
while IFS='|' read -r threads percent load guesses; do
    edit short.json busy.json "e['vms'][0]['load_percent'] = $percent; e['hosts'][0]['settings']['Get-VMHost'] = {$threads}"
    "$orrery" import busy.json -o - >busy.yaml 2>out
    has busy.yaml "load: $load"
    [[ $(grep -c '^  load:' busy.yaml) == "$guesses" ]] || fail "the load of $load has not $guesses guesses"
done <<'CASES'
'LogicalProcessorCount': '32'|5|80%|0
|5|40%|1
|90|100%|1
CASES
printf '%s\n' Name,MemoryStartup,ProcessorCount,CPUUsage a,1073741824,4,5 >busy.csv
"$orrery" import busy.csv -o - >busy.yaml 2>out
has busy.yaml 'cores: 32' 'load: 40%' '  load:'

# ---- a GPU partition migrates from Windows Server 2025 on, if all processors allow it ----
while IFS='|' read -r build first second said; do
    edit west.json gpu.json "e['clusters'][0]['build'] = $build; e['vms'][0]['gpu_partitions'] = 1
e['hosts'][0]['processor'] = '$first'; e['hosts'][1]['processor'] = '$second'"
    "$orrery" import gpu.json -o - >gpu.yaml 2>out
    expect_said "$said"
    [[ $(grep -c 'migration: none' gpu.yaml) == $(grep -c 'bars its migration' out) ]] || fail "the scenario differs from: $said"
done <<'CASES'
26100|Xeon Gold 6430|Xeon Gold 6530|its GPU partition migrates only
26100|AMD EPYC 7313|AMD EPYC 7313|its GPU partition migrates only
26100|AMD EPYC 7313|AMD EPYC 7302|bars its migration unless all hosts
26100|Xeon Gold 6430|unknown|bars its migration unless all hosts
20348|Xeon Gold 6430|Xeon Gold 6430|bars its migration before Windows Server 2025
CASES

# ---- an earlier script has written a file even if it could list no VMs ----
edit short.json denied.json 'e["vms"] = []; e["warnings"] = ["The VMs of HV1: Access is denied."]'
expect_exit 2 "$orrery" import denied.json -o -
expect_said 'could list the VMs of no host'

# ---- a later import keeps the names, whatever the order of the files ----
edit south.json twin.json 'e = json.loads(json.dumps(e).replace("SOUTH", "NORTH"))'
edit twin.json stranger.json 'e = json.loads(json.dumps(e).replace("HV", "DR"))'
while IFS='|' read -r earlier same other; do
    rm -f a*.yaml b*.yaml
    # shellcheck disable=SC2086 # several words
    {
        expect_exit 0 "$orrery" import $same -o a.yaml
        expect_exit 0 "$orrery" import $earlier -o b.yaml
        expect_exit 0 "$orrery" import $other -o b.yaml
    }
    diff a-imported.yaml b-imported.yaml || fail "$other has changed the names of $earlier"
done <<'CASES'
north.json south.json west.json vault.json|north.json south.json west.json vault.json|vault.json west.json south.json north.json
south.json|south.json north.json|north.json south.json
west.json|west.json vault.json|vault.json west.json
north.json|north.json stranger.json|stranger.json north.json
twin.json north.json|twin.json north.json|north.json twin.json
CASES

# A correction that would go to another cluster, or break, stops the import before it writes.
while IFS='|' read -r earlier correction later said; do
    rm -f b*.yaml*
    # shellcheck disable=SC2086 # several words
    {
        expect_exit 0 "$orrery" import $earlier -o b.yaml
        echo "$correction" >>b.yaml
        cksum b*.yaml >sums
        expect_exit 2 "$orrery" import $later -o b.yaml
    }
    expect_said "$said"
    cksum b*.yaml | diff sums - || fail "the import of $later has written a file"
done <<'CASES'
north.json south.json|nodes: {HV1: {cores: 3}}|south.json|nodes.HV1 would now be a part of SOUTH
north.json south.json|networks: {vSwitch: {rate: 1Gbit/s}}|south.json|networks.vSwitch would now be
north.json south.json|sans: {array: {controllers: 1}}|south.json|sans.array would now be
north.json|sites: {here: [HV1, HV2]}|north.json south.json|write the sites and their lines itself
north.json|nodes: {BROKER: {cores: 3}}|north.json south.json|and no node BROKER
north.json south.json|vms: {erp: {vcpus: 3}}|south.json|vms.erp would now be
CASES
cp b-imported.yaml kept
expect_exit 0 "$orrery" import south.json -o b.yaml --force
cmp kept b-imported.yaml.1.bak || fail '--force has kept no copy'

# ---- release 0.7.0 wrote old-imported.yaml with one site, which the corrections divide ----
cp "$root"/tests/data/import/one-site/* .
cat >old.yaml <<'END'
extends: old-imported.yaml
sites: {office: [HV*, array], store: [DR*, array-2]}
networks: {dr-lan: 1Gbit/s, dr-iscsi: 1Gbit/s}
lines: {link: {between: [vSwitch, dr-lan], rate: 200Mbit/s}}
nodes: {HV1: {migration: {max-at-once: 1}}, DR1: {nics: [dr-lan, dr-iscsi]}, DR2: {nics: [dr-lan, dr-iscsi]}, BROKER: null}
sans: {array-2: {portals: [dr-iscsi]}}
clusters: {DEPOT: {networks: {vSwitch: null, dr-lan: cluster-and-client}}}
vms: {dc: {nics: [dr-lan]}, erp: {replica: {to: DEPOT, nics: {vSwitch: dr-lan}}}}
END
expect_exit 0 "$orrery" import head.json depot.json -o old.yaml
expect_said 'old-drain.yaml no longer covers DEPOT'
expect_said 'old-patch-night.yaml no longer covers DEPOT'
cp "$root"/tests/data/import/one-site/old-imported.yaml .
for files in 'depot.json head.json' 'head.json depot.json'; do
    # shellcheck disable=SC2086 # several words
    expect_exit 0 "$orrery" import $files -o old.yaml
    expect_said 'all hosts are at one site, as in the earlier import'
    lacks out '^(added|removed) |no longer (applies|covers)'
    has old-imported.yaml 'witness: array/quorum' 'lun: array-2/Volume1, coordinator: DR1'
done
expect_said 'nothing has changed'
expect_exit 0 "$orrery" run old-host-dies.yaml

# ---- what no export asks for is named by the runs that it can change ----
rm firm*.yaml
import north.json
while IFS='|' read -r fault caveat; do
    expect_exit 0 "$orrery" run firm.yaml --scale 16 --set "timeline=[{at: 5s, fault: {$fault, crash: true}}]" --set 'end={at: 6s}' --json result.json \
        --set 'accept=[still-down, lost-storage, early-end]'
    has result.json "left-out/$caveat"
done <<'CASES'
node: HV2|unasked-failover
switch: iscsi-a|unasked-paths
switch: iscsi-a|unasked-storage
CASES

edit north.json zero.json 'e["vms"][0]["name"] = "a\0b"'
expect_exit 2 "$orrery" import zero.json -o -
expect_said 'a text has the zero character'

# A replica with an ID of its own is still found through the broker.
edit south.json renewed.json '[replica.update(id="other") for replica in e["replicas"]]'
expect_exit 0 "$orrery" import north.json renewed.json -o -
expect_said 'to: SOUTH,'

rm firm*.yaml
edit north.json uneven.json 'e["hosts"][1]["switches"] = []; e["networks"][2]["rate_bps"] = 10**9'
import uneven.json
expect_said 'it lacks the virtual switch vSwitch'
expect_said 'the lowest rate of its hosts'

# ---- a pass-through disk bears on backups ----
edit north.json raw.json 'e["vms"][0]["disks"][0]["settings"] = {"Get-VMHardDiskDrive": {"DiskNumber": "5"}}'
expect_exit 0 "$orrery" import raw.json -o raw.yaml
expect_exit 0 "$orrery" run raw.yaml --verbose --set 'timeline=[{at: 5s, backup: {cluster: NORTH}}]' --set 'end={at: 6s}' --json raw-run.json
has raw-run.json 'a pass-through disk bars checkpoints'

# ---- exports of version 2 name neither brokers nor IDs ----
for site in north south; do
    edit "$site.json" "old-$site.json" 'e["version"] = 2
e["warnings"] = [r["name"] + " on " + r["host"] + ", which is a replica" for r in e.pop("replicas")]
[part.pop(key, 0) for part in e["clusters"] + e["vms"] for key in ("id", "broker", "dvds", "devices", "settings")]'
done
import old-north.json old-south.json
grep -m 1 warning: out | grep -q 'an old export lacks.*ISO images.*ReFS' || fail 'another warning is the first'
expect_said 'BROKER.south.example is the Replica Broker of SOUTH'
expect_said 'one live migration at a time'
expect_said 'with 4 hosts'
lacks out 'not exported'
[[ $(grep -c warning: out) -le 12 ]] || fail 'the warnings are not grouped'

# ---- corrections ----
cat >>firm.yaml <<'END'
lines: {w*: {rate: 200Mbit/s}}
networks: {'*vSwitch': {switches: 2}}
nodes:
  HV2: {cores: 7}
  '*HV?': {cores: 5, migration: {max-at-once: 4}}
  HV1..HV2: {cores: 6}
clusters: {'*': {volumes: {Volume*: {direct-io: true}}}}
vms: {'*': {guest: {dirty: 2MB/s}}, lab*: null, gone*: null}
END
import old-north.json old-south.json
expect_said 'boot-time'
lacks out 'a line of|two switches|one live migration|dirty|ReFS'
expect_exit 0 "$orrery" check firm.yaml --resolved
[[ $(grep -o -m 4 'cores: [0-9]*' out | xargs) == 'cores: 6 cores: 7 cores: 5 cores: 5' ]] || fail 'the wrong correction has won'
lacks out '^  (label|label-2|lines|teams|migration-limit|dirty):'

printf '%s\n' 'networks: {lan: 1Gbit/s}' 'nodes: {n1..n12: {memory: 1GiB, nics: [lan]}}' >base.yaml
while IFS='|' read -r status correction said; do
    printf '%s\n' 'extends: base.yaml' "$correction" >over.yaml
    expect_exit "$status" "$orrery" check over.yaml
    expect_said "$said"
done <<'CASES'
0|nodes: {n*: {cores: 2}, m1..m2: {memory: 1GiB}}|14 nodes
2|nodes: {x*: {cores: 2}}|over.yaml:2:9: 'x*' matches no name
2|nodes: {n1*: {cores: 2}}|matches only some of n1..n12
2|nodes: {n*: {corse: 2}}|over.yaml:2:14
CASES
