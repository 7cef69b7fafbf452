# The end of a merge closes the layer above it, whose file on the node's own disk grows in the background. That task was
# cancelled while the disk had its request.
name: local file is closed while it grows
nodes:
  node1: {memory: 64MiB, disks: [{size: 4GiB, model: sas-15k}]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 1GiB, as: vhd}]
    guest: {io: [{writes: 100%, rate: 10/s}]}
timeline:
- {at: 0s, snapshot: {vm: db, name: first, memory: false}}
- {at: 900ms, snapshot: {vm: db, memory: false}}
- {at: 1700ms, delete-snapshot: {vm: db, name: first}, as: merge}
- {call: {machine: node1, name: rt_disk_submit, task: volume growth}, fault: {machine: node1, call-hangs: true, for: 1s}}
end: {at: 5s}
expect:
- reaches: a local file is closed while it grows
- merge.outcome == succeeded
