name: a snapshot without memory quiesces the guest
nodes:
  node1: {memory: 1GiB, disks: [1GiB]}
vms:
  db: {node: node1, memory: 1MiB, disks: [4MiB], guest: {ledgers: [{records: 64, every: 1s}]}}
timeline:
  - {at: 1s, snapshot: {vm: db, memory: false}}
end: {at: 1min}
