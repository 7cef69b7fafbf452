name: array hides failed flush
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [{size: 4GiB, model: flash, keeps: none, lazy-cache: true}], luns: {vms: {size: 1GiB, shared: true}}}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan, storage]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 64MiB, place: array/vms}]
    guest: {ledgers: [{every: 100ms}]}
timeline:
  - {at: 2s, fault: {disk: array/disk1, flush-errors: 100%, for: 1s}}
  - {at: 2900ms, fault: {machine: array, crash: true, for: 1s}}
  - {at: 10s, power: {machine: db, do: reboot}}
end: {at: 12s}
expect: [db.state == running, db.ledger.missing == 0, db.ledger.damaged == 0]
