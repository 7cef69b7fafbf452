networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: local, as: vhd}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}, starts-with-node: true}
timeline:
  - {at: 4s, fault: {machine: n1, crash: true, for: 2s}}
  - {at: 5s, fault: {disk: n1/disk1, read-errors: 100%, for: 3s}}
  - {at: 15s, power: {machine: db, do: reboot}}
end: {at: 20s}
expect:
  - db.state == running
  - db.ledger.missing == 0 and db.ledger.damaged == 0
