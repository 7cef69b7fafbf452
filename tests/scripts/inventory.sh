#!/usr/bin/env bash
# Tests the settings that come from an inventory: data sheets, processors, VMs that are off, and labels.
. "${0%/*}/../lib/tools/script-test.sh"

expect_exit 0 "$orrery" test tests/testbed/inventory

# For a processor's code name, the error suggests the name that Orrery uses.
echo 'nodes: {host: {memory: 1GiB, cpu: amd/genoa}}' >"$scratch/genoa.yaml"
expect_exit 2 "$orrery" check "$scratch/genoa.yaml"
expect_said "did you mean 'amd/zen4'"

# A label is escaped in every output, so that it cannot act as markup or as a formula.
cat >"$scratch/labels.yaml" <<'YAML'
networks: {lan: {rate: 10Gbit/s, label: "]]> %n"}}
nodes:
  a: {memory: 1GiB, nics: [lan], label: "=1+1\e[2J\nBüro"}
  b: {memory: 1GiB, nics: [lan], label: '"B", the other'}
vms:
  web: {node: a, memory: 16MiB, label: "<script>alert(1)</script> &amp;"}
timeline: [{at: 1s, live-migrate: {vm: web, to: b}}]
expect: [web.node == a]
YAML
cd "$scratch" || exit 1
expect_exit 1 "$orrery" run labels.yaml --html page.html --json report.json --record run.orr
expect_said '<script>alert(1)</script> &amp; moved =1+1 [2J Büro -> "B", the other'
! grep -q $'\e' out || fail "a label brings an escape to the terminal"
grep -qF '&lt;script&gt;alert(1)' page.html || fail "the page does not show the label"
! grep -qF '<script>alert' page.html || fail "a label is a script of the page"
expect_exit 0 "$PYTHON" -c 'import json
labels = {part["name"]: part["label"] for part in json.load(open("report.json"))["labels"]}
assert labels["a"] == "=1+1\x1b[2J\nBüro" and len(labels) == 4, labels'
expect_exit 0 "$orrery" validate labels.yaml --only inventory.unused --html page.html
expect_said '=1+1 [2J Büro'
grep -qF '&lt;script&gt;alert(1)' page.html || fail "the validation does not show the label"
expect_exit 1 "$orrery" test labels.yaml --junit junit.xml
expect_exit 0 "$PYTHON" -c 'import xml.dom.minidom; xml.dom.minidom.parse("junit.xml")'
expect_exit 0 "$orrery" export run.orr --jsonl -
expect_said '"record":"part.label","part":"lan","label":"]]> %n"'
expect_exit 0 "$orrery" export run.orr --csv tables
grep -rqF "Büro" tables || fail "no table has the label"
! grep -rqE '(^|,)"?=1' tables || fail "a label is a formula of a table"

# A scattered write of 8 KiB costs at most 200 bytes, on the disk and in the oracles together.
cat >scattered.yaml <<'YAML'
nodes: {host: {memory: 1GiB, disks: [{size: 8TiB, model: nvme}]}}
vms:
  db1..db4:
    node: host
    memory: 16MiB
    disks: [{size: 1TiB, used: 900GiB}]
    guest: {io: [{size: 8KiB, rate: 1000/s, writes: 100%}]}
YAML
peak_kib() { # SECONDS
    "$PYTHON" -c 'import resource, subprocess, sys
subprocess.run(sys.argv[1:], check=True)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)' "$orrery" run scattered.yaml --quiet --set "end.at=$1s"
}
if ! ldd "$orrery" | grep -q asan && ! grep -qa __asan_init "$orrery"; then
    each=$((($(peak_kib 45) - $(peak_kib 15)) * 1024 / 120000))
    ((each > 0 && each <= 200)) || fail "a scattered write costs $each bytes"
fi

# Validation checks the memory and space of a replica's site, and the line to it.
cat >site.yaml <<'YAML'
networks: {lan: 1Gbit/s, far: 1Gbit/s}
lines: {wan: {between: [lan, far], rate: 100Mbit/s}}
nodes:
  office: {memory: 64GiB, nics: [lan], disks: [4TiB]}
  branch: {memory: 64GiB, nics: [far], disks: [4TiB]}
vms:
  db1..db2:
    node: office
    memory: 24GiB
    disks: [{size: 500GiB, used: 200GiB}]
    guest: {io: [{size: 8KiB, rate: 500/s, writes: 50%}]}
    replica: {to: branch, every: 5min}
YAML
expect_exit 0 "$orrery" validate site.yaml --only replica --strict
expect_said "32.8 Mbit/s"
while IFS='|' read -r edit said; do
    sed "$edit" site.yaml >edited.yaml
    expect_exit 1 "$orrery" validate edited.yaml --only replica --strict
    tr -s ' \n' ' ' <out | grep -qF "$said" || fail "after $edit validate does not say '$said'"
done <<'CASES'
/branch: /s/64GiB/32GiB/|WARN replica.memory db2 would find no memory at branch
/branch: /s/64GiB/16GiB/|FAIL replica.memory db1 and db2 could never start
/branch: /s/4TiB/{size: 4TiB, space: 300GiB}/|FAIL replica.space Replicas and other disks would need 400 GiB
s/every: 5min/&, points: 24, journal: 10GiB/|WARN replica.space db1 and db2 would need a journal
s/100Mbit/45Mbit/|WARN replica.line The replicas would send changes of 32.8 Mbit/s, and wan
s/100Mbit/20Mbit/|FAIL replica.line
s/every: 5min/&, rate: 10Mbit\/s/|FAIL replica.line db1 and db2 would send
CASES

# The report points out copies of disks that began empty, but not of disks with data.
cat >copy.yaml <<'YAML'
networks: {lan: 1Gbit/s}
nodes: {a: {memory: 1GiB, nics: [lan], disks: [1TiB, 1TiB]}, b: {memory: 1GiB, nics: [lan], disks: [1TiB]}}
vms: {db: {node: a, memory: 16MiB, disks: [{size: 1GiB, used: 0B}], replica: {to: b}}}
timeline: [{at: 2s, move-storage: {vm: db, to: a/disk2}}]
end: {at: 5s}
YAML
expect_exit 0 "$orrery" run copy.yaml
expect_said "The first copy of db and the storage move of db ran on disks that began empty."
sed -i 's/used: 0B/used: 20MiB/' copy.yaml
expect_exit 0 "$orrery" run copy.yaml
! grep -q "began empty" out || fail "disks with data are called empty"

# The report says which share of the reads found no data, and says nothing where all reach the storage.
cat >reads.yaml <<'YAML'
nodes: {a: {memory: 1GiB, disks: [1TiB]}}
vms: {db: {node: a, memory: 16MiB, disks: [{size: 4GiB, used: 1GiB, as: vhdx}], guest: {io: [{start: 0B, rate: 50/s}]}}}
end: {at: 40s}
YAML
expect_exit 0 "$orrery" run reads.yaml
grep -qE '^7[2-8]% of the reads of db found no data' out || fail "three quarters of the reads find no data, but the report says: $(cat out)"
for change in 's/start: 0B/start: 3GiB/' 's/used: 1GiB/used: 4GiB/' 's/as: vhdx/as: fixed-vhdx/'; do
    sed "$change" reads.yaml >full.yaml
    expect_exit 0 "$orrery" run full.yaml
    ! grep -q "found no data" out || fail "after $change, reads are said to find no data"
done

# A VM that is off need not come back after a crash, and VMs that stay for one reason share a line.
hospital=$root/scenarios/sites/hospital.yaml
"$orrery" validate "$hospital" --verbose >out 2>&1
grep -qE '^system.spare-memory +pass' out || fail "spare memory: $(grep -A2 spare-memory out)"
expect_exit 0 "$orrery" run "$hospital" --set 'timeline=[{at: 5s, drain: e1, as: first}, {when: first.end, drain: e2, outcome: failed}]' \
    --set 'expect=[]' --set end.at=150s
expect_said 'left on e2: desk1..desk16; e1 is paused'
expect_exit 2 "$orrery" check "$hospital" --set vms.pacs.disks.0.as=fixed-vhdx
expect_said "with 'as: vhdx' it grows"

# A backup has to copy the data that a disk begins with.
cat >backup.yaml <<'YAML'
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [{size: 1TiB, model: nvme}], luns: {vms: 10GiB}}}
nodes: {a: {memory: 1GiB, nics: [lan]}}
clusters: {c: {nodes: [a], volumes: {V: array/vms}}}
vary: [{used: 0B, least: 0s, most: 1.5s}, {used: 256MiB, least: 3s, most: 4s}]
vms: {db: {cluster: c, memory: 16MiB, disks: [{size: 1GiB, used: $used, place: c/V, as: vhd}]}}
timeline: [{at: 2s, backup: {volume: c/V}, as: copy}]
expect: [copy.outcome == succeeded and copy.duration > $least and copy.duration < $most]
YAML
expect_exit 0 "$orrery" run backup.yaml
