name: a busy LUN loses a reply
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 256MiB}}}
nodes: {node1: {memory: 16MiB, nics: [lan]}}
vms:
  db:
    node: node1
    memory: 256KiB
    disks: [{size: 4MiB, place: array/vms}]
    guest: {io: [{rate: 10/s, depth: 8}]}
timeline:
  - {at: 5s, fault: {lun: array/vms, lost-replies: 100%, for: 150ms}}
end: {at: 100s}
expect:
  - db.io.failed == 0 and db.io.latency.max < 40s
