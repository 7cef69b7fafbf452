networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
clusters:
  c: {nodes: n*, pool: {disks: n*/disk*, slab: 128KiB, region: 64KiB}, volumes: {v: {size: 64MiB, mirror: 3, coordinator: n1}}}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: c/v}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}, cluster: c}
timeline:
  - {at: 5s, fault: {machine: n3, crash: true, for: 30s}}
  - {at: 25s, move-volume: {volume: c/v, to: n2}}
  - {at: 50s, move-volume: {volume: c/v, to: n3}}
  - {at: 60s, power: {machine: db, do: reboot}}
end: {at: 70s}
expect:
  - db.state == running
  - db.ledger.missing == 0 and db.ledger.damaged == 0
