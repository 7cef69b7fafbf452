networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
file-servers:
  filer: {portals: [st], disks: [2GiB], shares: {a: {size: 48MiB, protocol: nfs}}}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: filer/a, as: vhd}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}}
timeline:
  - {at: 3s, snapshot: {vm: db, memory: false}}
  - {at: 6s, delete-snapshot: db, as: o}
  - {at: 15s, snapshot: {vm: db, memory: false}, as: p}
  - {at: 35s, power: {machine: db, do: reboot}}
end: {at: 40s}
expect:
  - db.state == running
  - db.ledger.missing == 0 and db.ledger.damaged == 0
  - o.outcome == succeeded
  - p.outcome == succeeded
