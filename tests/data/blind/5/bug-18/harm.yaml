networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: local, as: vhdx}], guest: {ledgers: [{records: 64, batch: 4, every: 500ms}]}}
timeline:
  - {at: 5s, snapshot: {vm: db, memory: false}}
  - {at: 9s, power: {machine: db, do: reboot}}
end: {at: 12s}
expect:
  - db.state == running
  - db.ledger.missing == 0 and db.ledger.damaged == 0
