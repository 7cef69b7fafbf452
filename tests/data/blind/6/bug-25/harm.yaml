nodes: {node1: {memory: 1GiB, disks: [{size: 1GiB, model: flash}]}}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, as: vhd}]
    guest: {ledgers: [{records: 256, batch: 1, every: 200ms}]}
timeline:
  - {call: {machine: node1, name: rt_disk_submit, object: flush}, nth: 4, fault: {machine: node1, call-fails: true, for: 1us}}
  - {at: 6s, power: {machine: node1, do: reboot}}
  - {at: 8s, power: {machine: db, do: power-on}}
end: {at: 10s}
expect: [db.ledger.missing == 0]
