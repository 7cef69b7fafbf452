# Without `live-merge` the deletion of a snapshot lasts until the VM is off. The oracle `orders` took it to be overdue.
name: a merge waits while its VM runs
nodes: {node1: {memory: 64MiB, version: 2008-r2, disks: [256MiB]}}
vms: {db: {node: node1, memory: 128KiB, disks: [2MiB]}}
timeline: [{at: 1s, snapshot: db}, {at: 3s, delete-snapshot: db}]
end: {at: 3min}
expect: [db.state == running]
