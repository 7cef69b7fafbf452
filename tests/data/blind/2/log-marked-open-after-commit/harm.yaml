name: log marked open after commit
networks: {line: 100Mbit/s}
nodes:
  office: {memory: 1GiB, nics: [line], disks: [10GiB]}
  branch: {memory: 1GiB, nics: [line], disks: [10GiB]}
vms:
  db:
    node: office
    memory: 1MiB
    disks: [64MiB]
    guest: {ledgers: [{batch: 2, every: 1s, records: 512}]}
    replica: {to: branch, every: 30s, first-copy: done}
timeline:
  - {at: 3s, power: {machine: db, do: power-off}}
  - {at: 35s, power: {machine: db, do: power-on}}
  - {at: 45s, fault: {machine: office, reboot: true}}
  - {at: 47s, power: {machine: db, do: power-on}}
  - {at: 70s, replicate: {vm: db, do: now}}
  - {at: 130s, fail-over: {vm: db, how: planned}, as: over}
end: {at: 150s}
expect: [db.state == running, db.ledger.missing == 0, db.ledger.damaged == 0]
