networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
sans:
  array: {portals: [st], disks: [2GiB], luns: {a: 256MiB, b: 256MiB}}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: array/a}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}}
timeline:
  - {at: 6s, fault: {lun: array/a, lost-replies: 100%, for: 600ms}}
  - {at: 110s, power: {machine: db, do: reboot}}
end: {at: 120s}
expect:
  - db.state == running
  - db.ledger.missing == 0 and db.ledger.damaged == 0
  - db.io.failed == 0
