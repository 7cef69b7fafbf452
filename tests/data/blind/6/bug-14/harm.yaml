networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], max-burst: 64KiB, disks: [1GiB], luns: {vms: {size: 64MiB, shared: true}}}}
nodes: {node1: {memory: 1GiB, nics: [lan]}}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, place: array/vms}]
    guest: {io: [{size: 128KiB, writes: 100%, rate: 1/s}]}
end: {at: 90s}
expect: [db.io.failed == 0, db.io.longest-stall < 5s]
