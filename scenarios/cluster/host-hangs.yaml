# yaml-language-server: $schema=../../docs/orrery.schema.json
# A host hangs for a minute and then goes on as if nothing had happened, with its VM still in
# memory. That copy must never run again: its lease expired during the hang.
name: a host hangs, and comes back after its VM has failed over
networks: {lan: 1Gbit/s, cluster: 10Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [1TiB], luns: {vms: 500GiB}}
nodes:
  node1..node3: {memory: 32GiB, nics: [lan, cluster, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/vms}, version: none}
vms:
  db:
    cluster: office
    node: node2
    memory: 4GiB
    nics: [lan]
    disks: [{size: 40GiB, place: office/Volume1}]
    guest: {ledgers: [{batch: 8, every: 100ms}]}
    failover: {boot-time: 0s}
timeline:
  - {at: 20.5s, fault: {machine: node2, freeze: true, for: 1min}, as: hang}
end: {when: hang.end, then: 30s}
expect:
  - db.state == running and db.node != node2 and db.restarts == 1
  - db.away < 7s
  - db.ledger.missing == 0
