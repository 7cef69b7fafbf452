# The share keeps the persistent handles of a crashed host for three minutes, and the VM waited for them on the other host.
name: lone host is lost around a hand-over
vary:
  move:
    live: {at: 1s, live-migrate: {vm: db, to: node2}, as: move}
    quick: {at: 1s, quick-migrate: {vm: db, to: node2}, as: move}
  clusters: {none: {}, beside: {office: {nodes: node*}}}
networks: {lan: 1Gbit/s}
file-servers:
  filer: {portals: [lan], disks: [1GiB], shares: {vms: {size: 256MiB, continuous: true}}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters: $clusters
vms:
  db:
    node: node1
    memory: 128KiB
    disks: [{size: 2MiB, place: filer/vms}]
    guest: {ledgers: [{every: 500ms, records: 64}]}
timeline:
- $move
- {at: 12s, power: {machine: db, do: power-on}}
sweep:
  fault: {machine: node1, crash: true, for: 5s}
  at: each record of migration.handover
end: {at: 20s}
expect: [db.state == running and db.ledger.missing == 0 and db.io.longest-stall < 10s]
