#!/usr/bin/env bash
# Tests clusters of up to 64 hosts. The faults and orders concern the last hosts, which a set of members that is
# too narrow would lose.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
cd "$scratch" || exit 1

cat >array.yaml <<'YAML'
networks: {lan: 10Gbit/s, san-a: 10Gbit/s, san-b: 10Gbit/s}
sans: {array: {controllers: 2, portals: [san-a, san-b], disks: [1TiB], luns: {data: {size: 100GiB}, vote: {size: 1GiB}}}}
nodes: {hv1..hv64: {memory: 4GiB, nics: [lan, san-a, san-b]}}
clusters: {prod: {nodes: hv*, witness: array/vote, volumes: {vms: {lun: array/data}}}}
vms:
  db:
    cluster: prod
    node: hv64
    memory: 16MiB
    disks: [{size: 1GiB, place: prod/vms}]
    guest: {ledgers: [{every: 1s}]}
    failover: {possible-owners: [hv33, hv63, hv64], preferred-owners: [hv64, hv33]}
timeline: []
end: {at: 30s}
YAML
expect_exit 0 "$orrery" run array.yaml --set 'timeline=[{at: 8s, fault: {machine: hv64, crash: true}}]' \
    --set 'expect=[db.node == hv33, db.state == running, db.ledger.missing == 0, prod.quorum]' --html crash.html
grep -q hv64 crash.html || fail 'the page lacks the last host'
expect_exit 0 "$orrery" run array.yaml --set 'end={at: 15s}' \
    --set 'timeline=[{at: 8s, drain: {node: hv64, to: hv63}, outcome: succeeded}]' \
    --set 'expect=[db.node == hv63, prod.votes == 65, prod.witness.votes == 1]'

cat >proxmox.yaml <<'YAML'
networks: {lan: 10Gbit/s}
nodes: {pve1..pve36: {memory: 4GiB, nics: [lan], disks: [100GiB]}}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    pool: {disks: pve*/disk1, ceph: {network: lan, monitors: [pve1, pve20, pve35]}}
    volumes: {rbd: {size: 10GiB, mirror: 3}}
    ha: {rules: [{resources: db, nodes: {pve36: 2, pve34: 1}, strict: true}]}
vms:
  db: {cluster: lab, node: pve36, memory: 16MiB, disks: [{size: 1GiB, place: lab/rbd}], guest: {ledgers: [{every: 1s}]}}
timeline: [{at: 10s, fault: {machine: pve36, crash: true}}]
end: {when: db.node == pve34 and db.state == running, then: 3s, at-most: 5min}
expect: [db.node == pve34, db.ledger.missing == 0]
YAML
expect_exit 0 "$orrery" run proxmox.yaml

expect_exit 2 "$orrery" check array.yaml --set 'nodes={hv1..hv65: {memory: 4GiB, nics: [lan, san-a, san-b]}}'
expect_said 'a cluster has at most 64'
