networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: {size: 64MiB, shared: true}}}}
nodes: {node1: {memory: 1GiB, nics: [lan]}}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, place: array/vms}]
    guest: {ledgers: [{records: 256, batch: 1, every: 200ms}]}
timeline:
  - {at: 2s, fault: {lun: array/vms, task-set-full: 50%, for: 2s}}
  - {at: 6s, restart: db}
end: {at: 8s}
expect: [db.ledger.missing == 0]
