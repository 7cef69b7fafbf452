networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [20GiB]}
file-servers:
  filer: {portals: [st], disks: [{size: 20GiB, model: flash, keeps: none}], shares: {s: {size: 2GiB, protocol: smb}}}
vms:
  db:
    node: n1
    memory: 2MiB
    disks: [{size: 16MiB, place: filer/s}]
    guest: {io: [{writes: 50%, start: 8MiB, span: 4MiB, rate: 30/s}], ledgers: [{every: 200ms, records: 512}]}
timeline:
  - {at: 3s, fault: {machine: filer, crash: true, for: 1s}}
end: {at: 11s}
expect:
  - db.state == running and db.io.failed == 0 and db.ledger.missing == 0 and db.ledger.damaged == 0
  - db.io.longest-stall < 7s
