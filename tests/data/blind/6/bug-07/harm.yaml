networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: {size: 64MiB, shared: true}}}}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 4MiB, place: array/vms}]
    guest: {ledgers: [{records: 64, batch: 1, every: 500ms}]}
timeline:
  - {at: 1s, fault: {disk: array/disk1, stuck: true}, as: hang}
  - {at: 2s, live-migrate: {vm: db, to: node2}, as: move}
  - {when: move.end, stop: hang}
end: {when: move.end, then: 60s, at-most: 5min}
expect: [db.state == running, db.ledger.records > 30]
