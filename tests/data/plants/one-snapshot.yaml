# One snapshot, and then nothing for a minute.
nodes:
  node1: {memory: 64MiB, disks: [1GiB]}
vms:
  db: {node: node1, memory: 256KiB, disks: [2MiB]}
timeline:
  - {at: 1s, snapshot: db}
end: {at: 1min}
