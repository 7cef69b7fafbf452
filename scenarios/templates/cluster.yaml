# yaml-language-server: $schema=orrery.schema.json
# A failover cluster of three nodes loses one
#
# Put in your nodes and VMs, and see whether all VMs come back, and how soon.
# Then try `freeze: true` in place of the crash, or `version: "2016"` in place of `none`.
name: the cluster survives the loss of a node
networks: {lan: 1Gbit/s, cluster: 10Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [1TiB], luns: {vms: 500GiB}}
nodes:
  node1..node3: {memory: 32GiB, nics: [lan, cluster, storage]}
clients:
  alice: {nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/vms}, version: none}   # name your product here
vms:
  db:
    cluster: office
    node: node2
    memory: 4GiB
    nics: [lan]
    disks: [{size: 40GiB, place: office/Volume1}]
    guest: {ledgers: [{batch: 8, every: 100ms}]}
    failover: {priority: high, boot-time: 30s}
  web1..web4:
    cluster: office                   # without `node`, the cluster chooses
    memory: 2GiB
    nics: [lan]
    disks: [{size: 20GiB, place: office/Volume1}]
    failover: {anti-affinity: web, boot-time: 10s}
timeline:
  - {at: 0s, ping: {from: alice, to: db, every: 1s}, as: ping}
  - {at: 30s, fault: {machine: node2, crash: true, for: 1min}, as: crash}
end: {when: crash.end, then: 30s}
expect:
  - db.state == running and each(web*.state == running)
  - db.away < 1min
  - db.ledger.missing == 0            # no write that the guest had flushed is lost
accept: [outage/web*]                 # a web server may be down for a while, since there are four
