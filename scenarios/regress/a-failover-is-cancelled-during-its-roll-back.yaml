# The failover cannot roll the disks back, so the VM has not started at the replica. The order to cancel has to go there all the same.
name: a failover is cancelled during its roll-back
thresholds: {recovery-point: 10s}
networks:
  line: {rate: 10Mbit/s, delay: 2ms}
nodes:
  office:
    memory: 16MiB
    nics: [line]
    disks: [{size: 512MiB, model: flash, lazy-cache: true, iops: 300}]
  branch:
    memory: 16MiB
    nics: [line]
    disks: [{size: 512MiB, model: flash, lazy-cache: true, iops: 300}]
vms:
  db:
    node: office
    memory: 1164KiB
    starts-with-node: true
    disks: [{size: 1MiB, as: vhd}, {size: 1MiB, bus: scsi}, {size: 2068KiB, bus: scsi}]
    guest:
      io:
      - {disk: 3, start: 2028KiB, size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s, fua: 50%, flush-every: 3, depth: 4}
    replica: {to: branch, every: 30s, points: 3, consistent-every: 1h, as: vhd}
accept: [added-faults]
timeline:
- {at: 1s, every: 11s, times: 4, replicate: db}
- {at: 38s, power: {machine: db, do: power-off}}
- {at: 39s, fail-over: {vm: db, how: unplanned, point: 3}, outcome: failed}
- {at: 58.9s, fail-over: {vm: db, how: cancel}, as: undo}
- {call: {machine: "branch", name: rt_alloc, in: "cut_slices", task: "replica", after: "replica.step roll back"}, fault: {machine: branch, call-fails: true, for: 20s}, as: fuzz1}
end: {at: 200s}
expect:
- undo.outcome == succeeded
