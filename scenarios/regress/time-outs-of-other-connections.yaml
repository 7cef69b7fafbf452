# The iSCSI session of the source times out again and again while a VM without disks moves over
# another network. Then a second move loses its first SYN.
name: a migration is charged with its own TCP time-outs only
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [10GiB], luns: {vms: 2GiB}}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan, storage]}
vms:
  db: {node: node1, memory: 1MiB, disks: [{size: 1GiB, place: array/vms}], guest: {io: [{rate: 50/s}]}}
  web: {node: node1, memory: 128MiB, nics: [lan]}
timeline:
  - {at: 1s, fault: {link: node1/storage, down: true}}
  - {at: 1s, live-migrate: {vm: web, to: node2, over: [lan]}, as: clean}
  - {at: 3s, fault: {link: node1/lan, loss: 100%, for: 500ms}}
  - {at: 3100ms, live-migrate: {vm: web, to: node1, over: [lan]}, as: late}
end: {at: 8s}
expect: [clean.timeouts == 0, late.timeouts == 1]
accept: [lost-storage/db]
