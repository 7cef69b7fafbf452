networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan, storage], disks: [{size: 100GiB, model: flash, keeps: none, lazy-cache: true}]}
vms:
  db: {node: node1, memory: 16MiB, disks: [64MiB], guest: {ledgers: [{every: 500ms}]}}
timeline:
  - {at: 2.1s, live-migrate: {vm: db, to: node2, storage: local}, as: move}
  - {when: move.end, fault: {machine: node2, reboot: true}}
  - {at: 8s, power: {machine: db, do: power-on}}
end: {at: 12s}
expect:
  - db.io.failed == 0
  - db.ledger.missing == 0
  - db.ledger.damaged == 0
