networks: {line: 100Mbit/s}
nodes: {office: {memory: 64MiB, nics: [line], disks: [1GiB]}, branch: {memory: 64MiB, nics: [line], disks: [1GiB]}}
vms:
  db:
    node: office
    memory: 1MiB
    disks: [16MiB]
    guest: {ledgers: [{records: 1024, batch: 8, every: 1s}]}
    replica: {to: branch, every: 30s, first-copy: done}
timeline:
  - {at: 20s, fault: {disk: branch/disk1, write-errors: 10%, for: 45s}}
  - {at: 140s, fail-over: {vm: db, how: planned}, as: over}
end: {at: 150s}
expect: [over.outcome == succeeded, db.ledger.missing == 0, db.ledger.damaged == 0]
