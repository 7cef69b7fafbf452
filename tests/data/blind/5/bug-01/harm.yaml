networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
file-servers:
  filer: {portals: [st], disks: [{size: 2GiB, model: flash, keeps: none, lazy-cache: true}], shares: {a: {size: 256MiB}}}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: filer/a, as: fixed-vhd}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}}
timeline:
  - {at: 5s, fault: {disk: filer/disk1, flush-errors: 100%, for: 2s}}
  - {at: 6.9s, fault: {machine: filer, crash: true, for: 2s}}
  - {at: 25s, power: {machine: db, do: reboot}}
end: {at: 30s}
expect:
  - db.state == running
  - db.ledger.missing == 0 and db.ledger.damaged == 0
