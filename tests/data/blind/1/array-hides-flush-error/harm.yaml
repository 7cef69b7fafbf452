name: array-hides-flush-error
networks: {storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 1GiB, model: flash, keeps: none, lazy-cache: true}], luns: {vms: 256MiB}}
nodes:
  node1: {memory: 1GiB, nics: [storage]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 32MiB, place: array/vms}]
    guest: {ledgers: [{batch: 4, every: 100ms}]}
timeline:
  - {at: 7s, fault: {disk: array/disk1, flush-errors: 100%, for: 1s}}
  - {at: 7.9s, fault: {machine: array, crash: true, for: 1s}}
  - {at: 22s, power: {machine: db, do: reboot}}
end: {at: 25s}
expect: [db.ledger.missing == 0]
