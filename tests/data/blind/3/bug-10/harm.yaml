networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 100GiB, model: flash, keeps: none, lazy-cache: true}], luns: {vms: 20GiB}}
nodes:
  node1: {memory: 1GiB, nics: [lan, storage]}
vms:
  db: {node: node1, memory: 16MiB, disks: [{size: 1GiB, place: array/vms}], guest: {ledgers: [{every: 50ms, records: 2048}]}}
timeline:
  - {at: 2s, fault: {disk: array/disk1, flush-errors: 100%, for: 1s}}
  - {at: 3s, fault: {machine: array, crash: true, for: 2s}}
  - {at: 25s, power: {machine: db, do: reboot}}
end: {at: 28s}
expect:
  - db.ledger.missing == 0
  - db.ledger.damaged == 0
