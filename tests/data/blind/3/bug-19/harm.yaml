networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1: {memory: 1GiB, nics: [lan, storage], disks: [{size: 100GiB, model: flash, keeps: none, lazy-cache: true}]}
vms:
  db: {node: node1, memory: 16MiB, disks: [{size: 1GiB, as: vhdx}], guest: {ledgers: [{every: 100ms}]}}
timeline:
  - {call: {machine: node1, name: rt_disk_submit, object: flush}, nth: 7, fault: {machine: node1, call-fails: true, for: 1ms}}
  - {at: 2s, fault: {machine: node1, reboot: true}}
  - {at: 4s, power: {machine: db, do: power-on}}
end: {at: 6s}
expect:
  - db.ledger.missing == 0
  - db.ledger.damaged == 0
