# The oracle merges took the data of a first copy for pages that nobody had written.
name: a run ends before the first cycle of a replica with snapshots
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 32MiB, nics: [lan], disks: [1GiB]}}
vms:
  db:
    node: node1
    memory: 256KiB
    disks: [{size: 2MiB, used: 68KiB}]
    replica: {to: node2, every: 30s, first-copy: done}
timeline:
  - {at: 1s, snapshot: db, as: snap}
end: {at: 2s}
expect: [snap.outcome == succeeded]
