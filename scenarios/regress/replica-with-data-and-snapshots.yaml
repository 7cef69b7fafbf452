# The oracle `merges` took the data with which a replica begins for data that nobody had written.
name: a replica that begins in step has a folder for snapshots
networks: {lan: 1Gbit/s}
nodes: {home: {memory: 16MiB, nics: [lan], disks: [1GiB]}, dr: {memory: 16MiB, nics: [lan], disks: [1GiB]}}
vms:
  web: {node: home, memory: 256KiB, disks: [{size: 1MiB, used: 68KiB}], replica: {to: dr, every: 30s, first-copy: done}}
timeline: [{at: 1s, snapshot: web, as: first}]
end: {at: 3s}
expect: [first.outcome == succeeded]
