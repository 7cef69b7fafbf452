# A replicated guest writes single sectors.
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 64MiB, nics: [lan], disks: [1GiB]}}
vms:
  db:
    node: node1
    memory: 256KiB
    disks: [{size: 2MiB, as: vhdx}]
    guest: {io: [{size: 512B, writes: 100%, rate: 1/s}]}
    replica: {to: node2, every: 30s, first-copy: done}
end: {at: 35s}
