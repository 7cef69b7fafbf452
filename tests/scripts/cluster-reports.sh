#!/usr/bin/env bash
# Tests that the report of a cluster begins with the main result, and that
# `orrery explain` names the longest wait.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

cat >office.yaml <<'YAML'
networks: {lan: 1Gbit/s, a: 1Gbit/s, b: 1Gbit/s}
sans: {array: {portals: [a, b], disks: [1TiB], luns: {vms: 100GiB}}}
nodes:
  hv1..hv3: {memory: 4GiB, nics: [lan, a, b]}
  branch: {memory: 4GiB, nics: [lan], disks: [1TiB]}
clusters: {prod: {nodes: hv*, version: 2019, volumes: {V1: array/vms}}}
vms:
  web1..web20: {cluster: prod, memory: 1MiB, failover: {boot-time: 5s}}
  db1..db3:
    cluster: prod
    node: hv1
    memory: 1MiB
    disks: [{size: 16MiB, place: prod/V1}]
    guest: {io: [{rate: 2/s, writes: 100%}]}
    failover: {boot-time: 30s}
    replica: {to: branch, every: 30s}
YAML
ask() { # TIMELINE END [EXPECTATION]
    printf '%s\n' 'extends: office.yaml' "timeline: [$1]" "end: $2" "expect: [${3:-}]" >s.yaml
    "$orrery" run s.yaml --record s.orr --json s.json >report
    tr -s ' \n' ' ' <report >"$scratch/out"
}
leads_with() { grep -qE "^[A-Z]+ $1" "$scratch/out" || fail "does not lead with '$1': $(head -n 1 report)"; }
explains() {
    "$orrery" explain s.orr | tr -s ' \n' ' ' >"$scratch/out"
    expect_said "$1"
}

# A host dies: each VM has a row, and nothing else needs a table.
ask '{at: 3min, fault: {machine: hv1, crash: true}}' '{at: 9min}' 'db2.away < 1min'
leads_with 'expected .db2.away < 1min., but it was 4 min 5. s [0-9]+ VMs were down for up to 4 min 5. s from 3 min because'
for vm in $(jq -r '.outages[].vm' s.json); do
    grep -qE "^$vm +3 min +4 min [0-9]+ s +hv1 +hv[23] +its memory" report || fail "$vm has no row"
done
expect_said '--verbose adds'
! grep -qE 'peak queue|takeovers|cycles' report || fail 'there are tables that nobody asked for'
explains 'was the isolation time of hv1'
expect_exit 1 "$orrery" run s.yaml --verbose --json verbose.json
expect_said 'peak queue' && expect_said takeovers && expect_said cycles
cmp -s s.json verbose.json || fail '--verbose changes the JSON'
sed -i '1a clusters: {prod: {isolation: 0s}}' s.yaml && "$orrery" run s.yaml --quiet --record s.orr --set 'expect=[db2.away < 1s]'
explains 'was its own boot'

# The site is lost: lost data comes first, and lists are one line.
ask '{at: 50s, fault: {machine: [hv*, array], crash: true}}, {at: 1min, fail-over: {vm: db1..db3, to: replica, how: unplanned}}' '{at: 4min}'
leads_with '20 VMs were still down at the end, which no expectation allows db. failed over prod -> branch .* of writes .* db. and db. lost data too.* 20 VMs have been down since'
expect_said 'was up to 40.0 s old (the VM was down for 20.0 s of that)'
expect_said 'Down to the end: web1..web20.'
expect_said 'hv1, hv2, hv3 and array lost power'
[[ $(jq '[.happened[] | select(test("without power at the end"))] | length' s.json) -ge 4 ]] || fail 'the JSON lacks sentences'

ask '{at: 10s, fault: {switch: a, crash: true}}' '{at: 1min}' 'max(db*.io.latency.max) < 1s'
leads_with 'expected .* \(db.\) db. had no disk for [^;]*, because the switch of a lost power'
expect_said 'longest stall'
# shellcheck disable=SC2016 # the backquotes are the story's
explains '(`path-timeout`)'

night='{at: 10s, drain: hv1, as: empty1}, {when: empty1..empty3.end, shut-down: {machine: hv1..hv3, for: 1min}, as: boot1..boot3},
  {when: boot1..boot3.end, return: empty1..empty3, as: home1..home3}, {when: home1..home2.end, drain: hv2..hv3, as: empty2..empty3}'
ask "$night" '{when: home3.end}' 'each(*.restarts == 0)'
ask "$night" '{at: 30s}'
leads_with 'no check failed, but the reboot of hv1 did not end; the run ended before .* the reboot of hv1, .* had not finished'
[[ $(grep -c 'did not begin' report) == 1 ]] || fail 'what did not begin takes several lines'

# Nodes that crash together are reported in one sentence.
cat >halls.yaml <<'YAML'
networks: {lan: 1Gbit/s}
sans: {near: {portals: [lan], disks: [1TiB], luns: {one: 1GiB}}, far: {portals: [lan], disks: [1TiB], luns: {vms: 100GiB}}}
nodes: {a1..a4: {memory: 1GiB, nics: [lan]}, b1..b3: {memory: 1GiB, nics: [lan]}}
clusters: {prod: {nodes: [a*, b*], volumes: {V1: far/vms}}}
vms:
  web1..web3: {cluster: prod, node: b1..b3, memory: 1MiB, disks: [{size: 16MiB, place: prod/V1}]}
  db: {node: a1, memory: 64MiB, disks: [{size: 16MiB, place: near/one}], guest: {dirty: 8MB/s}}
timeline: [{at: 1s, live-migrate: {vm: db, to: a2}}, {at: 10s, fault: {machine: [b*, far], crash: true}}]
end: {at: 2min}
YAML
"$orrery" run halls.yaml --json halls.json | tr -s ' \n' ' ' >"$scratch/out"
expect_said 'b1, b2 and b3 could not be fenced on far/vms'
expect_said 'because it had stopped answering; the same goes for b2 and b3'

# A LUN's change of owner is named, and is a part of every estimate.
expect_said 'near/one has one owner, so 4.00 s of the downtime'
[[ $(jq '.ranges[0].least_downtime_ns > 4e9' halls.json) == true ]] || fail 'the estimate forgets the LUN'

# The report names the cause of an outage, and includes the moves that the cluster began itself.
expect_exit 0 "$orrery" run "$root/scenarios/cluster/service-dies.yaml" --cell isolation=0s
expect_said 'because the cluster service of node2'
expect_exit 0 "$orrery" run "$root/scenarios/volumes/restore.yaml" --cell snapshot=software
expect_said 'because its disks were restored'
expect_exit 0 "$orrery" run "$root/scenarios/cluster/balance.yaml"
expect_said 'moves that the cluster began'

# The wait for an administrator is a part of the pause.
cat >full.yaml <<'YAML'
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [100GiB], luns: {vms: 4GiB}}}
nodes: {n1..n3: {memory: 1GiB, nics: [lan]}}
clusters: {c: {nodes: n*, version: 2016, volumes: {V: array/vms}}}
vms: {a: {cluster: c, memory: 1MiB, disks: [{size: 2GiB, place: c/V, as: vhdx}], guest: {io: [{writes: 100%, rate: 1/s}]}}}
timeline:
  - {at: 1s, put-file: {volume: c/V, path: x.iso, size: 3400MiB}}
  - {at: 1min, delete-file: {volume: c/V, path: x.iso}}
  - {at: 6min, power: {machine: a, do: resume}}
YAML
"$orrery" run full.yaml | tr -s ' \n' ' ' >"$scratch/out"
grep -qE 'a was paused for 5 min [0-9]+ s from [0-9.]+ s because of c/V .* waited to be resumed' "$scratch/out" || fail 'the pause lacks the wait'

# Each pause is told with its own reason.
"$orrery" run "$root/scenarios/regress/a-volume-comes-back-full.yaml" | tr -s ' \n' ' ' >"$scratch/out"
expect_said 'since 7 s because of office/Volume1 (a full volume)'
expect_said 'from 5 s because of office/Volume1 (no answer from a coordinator)'

# A failover between lone hosts names the hosts that ran the VM.
cat >moved.yaml <<'YAML'
networks: {lan: 1Gbit/s}
nodes: {hv1..hv3: {memory: 16MiB, nics: [lan], disks: [2GiB]}}
vms: {db: {node: hv1, memory: 128KiB, disks: [{size: 1MiB, as: vhdx}], replica: {to: hv3, every: 30s}}}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: hv2, storage: local}}
  - {at: 1min, fail-over: {vm: db, how: planned}}
  - {at: 3min, fail-over: {vm: db, how: planned}}
expect: [db.node == hv2]
YAML
expect_exit 0 "$orrery" run moved.yaml --json moved.json
jq -r '.happened[]' moved.json >"$scratch/out"
expect_said 'db failed over hv2 -> hv3'
expect_said 'db failed over hv3 -> hv2'

# A machine that is off does not freeze.
missed=$root/scenarios/regress/a-freeze-finds-its-node-off.yaml
"$orrery" run "$missed" | tr -s ' \n' ' ' >"$scratch/out"
expect_said 'fuzz3 had no effect at 10 s; node1 was off already'
expect_said 'db was down for 1.00 ms'
sed 's/node1, freeze: true, for: 50s/[node1, node2, db], freeze: true, for: 1s/' "$missed" >several.yaml
"$orrery" run several.yaml | tr -s ' \n' ' ' >"$scratch/out"
expect_said 'node2 froze at 10 s for 1.00 s (fuzz3); node1 and db were off already'
