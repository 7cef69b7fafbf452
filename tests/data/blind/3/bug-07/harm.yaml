networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1: {memory: 1GiB, nics: [lan, storage], disks: [10GiB]}
vms:
  db: {node: node1, stop-action: save, memory: 16MiB, disks: [64MiB], guest: {ledgers: [{every: 50ms, records: 2048}]}}
timeline:
  - {at: 2s, shut-down: {machine: node1, for: 2s}}
  - {call: {machine: node1, name: rt_store_remove, in: remove_mark}, fault: {machine: node1, call-fails: true, for: 1ms}}
  - {at: 10s, power: {machine: db, do: power-on}}
  - {at: 15s, fault: {machine: node1, reboot: true}}
  - {at: 20s, power: {machine: db, do: power-on}}
  - {at: 24s, power: {machine: db, do: reboot}}
end: {at: 26s}
expect:
  - db.io.failed == 0
  - db.ledger.missing == 0
  - db.ledger.damaged == 0
