name: all snapshots of a VM are deleted
nodes: {node1: {memory: 16MiB, disks: [1GiB]}}
vms: {db: {node: node1, memory: 128KiB, disks: [1MiB]}}
timeline:
  - {at: 1s, every: 1s, times: 2, snapshot: db}
  - {at: 5s, delete-snapshot: {vm: db, all: true}}
end: {at: 20s}
