# The deletion of a snapshot has to end if its VM moves during the merge, and the new node crashes at
# once.
name: merge moves to a node that crashes
networks: {lan: 100Mbit/s}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan], disks: [{size: 1GiB, model: sas-7200}]}
  branch: {memory: 256MiB, nics: [lan], disks: [{size: 1GiB, model: sas-7200}]}
vms:
  db:
    node: node1
    memory: 256KiB
    disks: [{size: 8MiB, as: part}, {size: 4MiB, bus: scsi}]
    guest:
      io: [{writes: 70%, rate: 2/s, span: 256KiB, flush-every: 5}]
      ledgers: [{disk: 2, records: 64, batch: 1, every: 1s}]
    replica: {to: branch, every: 30s, points: 1, as: part}
seed: 281250
timeline:
- {at: 5s, snapshot: db}
- {at: 35s, apply-snapshot: db}
- {at: 58s, live-migrate: {vm: db, to: node2, storage: local}}
- {at: 88s, delete-snapshot: db, outcome: failed}
- {at: 88.3s, live-migrate: {vm: db, to: node1, storage: local}, as: step1}
- {call: {machine: "node1", name: rt_disk_submit, in: "run_on_disk", task: "replica", object: "write"}, nth: 15, fault: {machine: node1, crash: true, for: 1ms}, as: step2}
end: {at: 200s}
accept: [still-down/db]
