networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
sans:
  array: {portals: [st], disks: [2GiB], luns: {a: 256MiB, b: 256MiB}, controllers: 2}
clusters:
  c: {nodes: n*, volumes: {v: {lun: array/a, coordinator: n2}}}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: c/v}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}, cluster: c}
timeline:
  - {at: 0s, fault: {machine: array/controller2, crash: true, for: 20s}}
  - {at: 40s, fault: {machine: array/controller1, crash: true}}
  - {at: 120s, power: {machine: db, do: reboot}}
end: {at: 130s}
expect:
  - db.state == running
  - db.ledger.missing == 0 and db.ledger.damaged == 0
  - db.io.failed == 0
