# The share keeps the persistent handle of node2 for three minutes, and moves failed meanwhile.
name: handle of a lone host outlasts its crash
networks: {lan: 100Mbit/s, storage: 1Gbit/s}
file-servers:
  filer:
    portals: [storage]
    controllers: 1
    disks: [1GiB]
    shares: {vms: {size: 256MiB, continuous: true}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, storage], disks: [1GiB]}
vms:
  db: {node: node1, memory: 128KiB, disks: [{size: 2MiB, used: 512KiB}]}
accept: [added-faults]
timeline:
- {at: 1s, live-migrate: {vm: db, to: node2, storage: filer/vms}, as: first, outcome: failed}
- {when: first.end, live-migrate: {vm: db, to: node3, storage: filer/vms}, as: second}
- {when: second.end, move-storage: {vm: db, to: filer/vms}, outcome: refused}
- {at: 1.1s, fault: {machine: node2, crash: true, for: 1s}, as: fuzz1}
end: {at: 100s}
expect: [second.outcome == succeeded]
