networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
sans:
  array: {portals: [st], disks: [2GiB], luns: {a: 256MiB, b: 256MiB}}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: array/a}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}}
  web: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: array/a}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}}
timeline:
  - {at: 5s, power: {machine: web, do: power-off}}
  - {at: 7s, quick-migrate: {vm: db, to: n2}}
  - {at: 25s, power: {machine: db, do: power-off}}
  - {at: 30s, power: {machine: web, do: power-on}}
end: {at: 130s}
expect:
  - web.state == running
