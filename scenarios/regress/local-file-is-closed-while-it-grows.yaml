# A layer on a node's own disk is closed while its file grows in the background. That task was cancelled while the disk
# had its request.
name: local file is closed while it grows
nodes:
  node1:
    memory: 64MiB
    disks: [{size: 1GiB, model: sas-15k, keeps: none, lazy-cache: false, iops: 300}]
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, as: part}, {size: 2068KiB, bus: scsi}]
    guest:
      io:
      - {writes: 70%, rate: 1/s, depth: 4, span: 32KiB, flush-every: 4, size: 28KiB, fua: 0%, phases: [{at: 3.7s, for: 1500ms, rate: 36/s}]}
      ledgers: [{start: 8MiB, records: 256, batch: 8, every: 100ms}]
    starts-with-node: true
policy: qemu
timeline:
- {at: 1s, remove-disk: {vm: db}}
- {at: 3980ms, export: db, as: step2}
- {when: step2.outcome == succeeded, delay: 250ms, power: {machine: db, do: power-off}, as: step2-undo}
- {when: step2-undo.end, import: {vm: db, from: step2}, as: step2-undo-undo}
- {when: step2-undo-undo.end, power: {machine: db, do: power-on}}
- {call: {machine: node1, name: rt_disk_submit, in: run_on_disk, task: snapshots-tidy, object: read, after: snapshot.merged}, fault: {machine: node1, crash: true, for: 1ms}}
end: {at: 5s}
