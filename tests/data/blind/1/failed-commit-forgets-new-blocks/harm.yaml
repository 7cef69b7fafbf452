name: failed-commit-forgets-new-blocks
nodes:
  node1: {memory: 1GiB, disks: [{size: 10GiB, model: flash}]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 64MiB, as: vhd}]
    guest: {ledgers: [{batch: 16, every: 100ms}]}
timeline:
  - {at: 6s, fault: {machine: node1, crash: true, for: 1s}}
  - {at: 8s, power: {machine: db, do: power-on}}
  - {at: 0s, fault: {disk: node1/disk1, flush-errors: 40%, for: 5s}}
end: {at: 10s}
expect: [db.ledger.missing == 0]
