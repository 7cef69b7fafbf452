networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
sans:
  array: {portals: [st], disks: [2GiB], luns: {a: 256MiB, b: 256MiB}}
clusters:
  c: {nodes: n*, volumes: {v: {lun: array/a, coordinator: n2}}}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: c/v}], guest: {ledgers: [{records: 64, batch: 2, every: 100ms}]}, cluster: c}
timeline:
  - {at: 8s, fault: {link: n1/st, direction: from, delay: 4s, for: 20s}}
  - {at: 8s, fault: {link: n1/lan, down: true}}
  - {at: 45s, power: {machine: db, do: reboot}}
end: {at: 50s}
expect:
  - db.state == running
  - db.ledger.missing == 0 and db.ledger.damaged == 0
