networks: {line: 100Mbit/s}
nodes: {office: {memory: 1GiB, nics: [line], disks: [4GiB]}, branch: {memory: 1GiB, nics: [line], disks: [4GiB]}}
vms:
  db:
    node: office
    memory: 1MiB
    disks: [64MiB]
    guest: {ledgers: [{records: 512, batch: 1, every: 1s}]}
    replica: {to: branch, every: 30s, first-copy: done}
timeline:
  - {at: 8s, fault: {machine: office, crash: true, for: 2s}}
  - {at: 12s, power: {machine: db, do: power-on}}
  - {at: 15s, replicate: {vm: db, do: resume}}
  - {at: 70s, fail-over: {vm: db, how: planned}, as: over}
end: {at: 80s}
expect: [over.outcome == succeeded, db.ledger.missing == 0]
