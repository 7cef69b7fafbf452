name: a disk is slow in a scaled run
scale: 16
nodes:
  host: {memory: 8GiB, disks: [100GiB]}
vms:
  db: {node: host, memory: 1GiB, disks: [10GiB], guest: {io: [{depth: 256, rate: 4000/s, writes: 50%}]}}
timeline:
  - {at: 0s, fault: {disk: host/disk1, latency: 20ms, for: 12s}}
end: {at: 12s}
expect:
  - db.io.done > 20000
