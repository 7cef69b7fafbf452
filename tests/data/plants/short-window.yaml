name: a host crashes within a resynchronisation window of two hours
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 16MiB, nics: [lan], disks: [1GiB]}}
vms:
  db: {node: node1, starts-with-node: true, memory: 128KiB, disks: [1MiB], guest: {io: [{rate: 1/s, writes: 50%}]}, replica: {to: node2, every: 30s, resync: {from: 0s, for: 2h}}}
timeline:
  - {at: 55s, fault: {machine: node1, crash: true, for: 1s}}
  - {at: 57s, checkup: {new-order: false}, as: look}
end: {when: look.end, at-most: 1h}
