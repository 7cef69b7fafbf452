# bytes: db.replica.sent db.io.written
# median: db.io.latency.p50
# other: db.replica.age.max
# short: db.replica.first-copy.duration
networks: {wan: {rate: 500Mbit/s, delay: 2ms}}
nodes:
  node1..node2: {memory: 16GiB, nics: [wan], disks: [100GiB]}
vms:
  db:
    node: node1
    memory: 1GiB
    disks: [{size: 8GiB, used: 1GiB}]
    guest: {io: [{size: 256KiB, rate: 20/s, writes: 100%}]}
    replica: {to: node2, every: 30s}
end: {at: 100s}
