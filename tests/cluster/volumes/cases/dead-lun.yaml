# db does not use the dead array, and fails over at once. archive does, and waits for it.
name: an array is off when a node crashes
vary:
  place: [office/Volume2, shelf/flat, shelf/own]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  shelf:
    portals: [storage]
    disks: [4GiB]
    luns: {old: 256MiB, flat: {size: 64MiB, shared: true}, own: 64MiB}
  array: {portals: [storage], disks: [4GiB], luns: {vms: 256MiB}}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/vms, Volume2: shelf/old}, version: none}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 16MiB, place: office/Volume1}]
    guest: {ledgers: [{records: 64, batch: 1, every: 2s}]}
    failover: {boot-time: 0s}
  archive:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 16MiB, place: $place}]
    guest: {ledgers: [{records: 64, batch: 1, every: 2s}]}
timeline:
  - {at: 5s, fault: {machine: shelf, crash: true, for: 60s}, as: outage}
  - {at: 10s, fault: {machine: node2, crash: true, for: 20s}}
end: {at: 100s}
expect:
  - db.state == running and db.away < 15s and db.ledger.missing == 0
  - {within: 40s, after: outage.start, holds: node2.removals == 1 and node2.membership == up}
  - archive.state == running and archive.away > 55s and archive.ledger.missing == 0
