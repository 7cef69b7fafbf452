# A guest's disk load has phases. It keeps to them across a migration, and does not make up for the quiet time.
name: a guest is busy for two seconds
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: {size: 64MiB, shared: true}}}}
nodes: {node1..node2: {memory: 64MiB, nics: [lan]}}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 4MiB, place: array/vms}]
    guest: {io: [{writes: 50%, rate: 1/min, phases: [{at: 5s, for: 2s, rate: 100/s}]}]}
timeline: [{at: 6s, live-migrate: {vm: db, to: node2}}]
end: {at: 30s}
expect: [db.node == node2, db.io.done >= 195 and db.io.done <= 202]
