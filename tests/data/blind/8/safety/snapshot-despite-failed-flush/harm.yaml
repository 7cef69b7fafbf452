nodes: {node1: {memory: 64MiB, disks: [{size: 1GiB, model: flash, lazy-cache: true, keeps: none}]}}
vms:
  db: {node: node1, memory: 1MiB, disks: [{size: 16MiB, as: vhd}], guest: {io: [{writes: 60%, rate: 10/s, span: 64KiB, flush-every: 200}]}}
timeline:
  - {at: 3.1s, snapshot: db, as: snap}
  - {call: {machine: node1, name: rt_disk_submit, after: snapshot.step freeze}, nth: 1, fault: {machine: node1, call-fails: true, for: 1ms}}
  - {at: 5s, fault: {machine: node1, crash: true, for: 1s}}
  - {at: 7s, power: {machine: db, do: power-on}}
end: {at: 10s}
expect: [db.state == running]
