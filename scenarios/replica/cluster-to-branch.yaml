# A cluster with a shared volume replicates its VMs to a branch, through an hour of troubles.
# What it teaches: redirected I/O and a drain do not disturb replication. Only VMs that lost
# their node have their disks compared.
name: a cluster and its replicas
networks: {lan: 1Gbit/s, hb: 1Gbit/s, storage: 1Gbit/s, line: {rate: 100Mbit/s, delay: 10ms}}
sans: {array: {portals: [storage], disks: [4TiB], luns: {vms: 2TiB, witness: 1GiB}}}
nodes:
  node1..node3: {memory: 64GiB, nics: [lan, hb, storage, line]}
  branch: {memory: 128GiB, nics: [lan, line], disks: [4TiB]}
clusters:
  office: {nodes: node*, witness: array/witness, volumes: {Volume1: array/vms}, version: none}
vms:
  db1..db6:
    cluster: office
    memory: 64MiB
    nics: [lan]
    disks: [{size: 40GiB, place: office/Volume1, as: vhd, used: 0B}]
    guest: {ledgers: [{batch: 2, every: 5s}]}
    replica: {to: branch, over: line, every: 5min, points: 24}
    failover: {boot-time: 0s}
timeline:
  - {at: 1min, fault: {between: node1, and: node2, partition: true, for: 5min}, as: cut}
  - {at: 10min, fault: {link: node3/storage, down: true, for: 5min}, as: cable}
  - {at: 20min, fault: {machine: node1, crash: true, for: 10min}, as: crash}
  - {at: 40min, drain: node2, as: patch}
  - {when: patch.end, return: patch}
  - {at: 60min, fail-over: {vm: db1, to: replica, how: planned}, as: move}
expect:
  - {within: 1min, after: crash.start, holds: each(db*.state == running)}
  - {within: 15s, after: cable.start, holds: any(db*.io.way == redirected)}
  - each(db*.io.failed == 0) and each(db*.ledger.missing == 0)
  - move.lost == 0s and each(db*.replica.missed == 0) and count(db*.replica.resyncs > 0) == count(db*.failovers > 0)
end: {when: move.end, then: 1min, at-most: 2h}
