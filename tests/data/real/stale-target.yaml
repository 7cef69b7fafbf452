name: the target of an abandoned migration wakes after the disk has moved to its LUN
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [1GiB], luns: {vms: {size: 256MiB, shared: true}}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan, storage], disks: [1GiB]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 8MiB, used: 6MiB}]
    guest: {ledgers: [{records: 64, batch: 1, every: 200ms}]}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2, storage: array/vms, policy: {bandwidth: 10Mbit/s}}, as: first}
  - {at: 3s, fault: {machine: node2, freeze: true, for: 17s}}
  - {when: first.end, delay: 1s, move-storage: {vm: db, to: array/vms}, as: second}
  - {at: 23s, restart: db}
end: {at: 26s}
expect:
  - first.outcome == failed and second.outcome == succeeded
  - db.ledger.missing == 0 and db.ledger.damaged == 0 and db.io.failed == 0
