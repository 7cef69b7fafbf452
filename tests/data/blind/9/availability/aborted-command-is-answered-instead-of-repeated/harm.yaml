name: an array is reset while its disk is stuck
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 256MiB}}}
nodes: {node1: {memory: 16MiB, nics: [lan]}}
vms:
  db:
    node: node1
    memory: 256KiB
    disks: [{size: 4MiB, place: array/vms}]
    guest: {io: [{writes: 50%, rate: 20/s, depth: 8, span: 128KiB}]}
timeline:
  - {at: 5s, fault: {disk: array/disk1, stuck: true, for: 10s}}
  - {at: 5.2s, fault: {machine: array, target-reset: true}}
  - {at: 10s, fault: {machine: array, target-reset: true}}
end: {at: 60s}
expect:
  - db.io.failed == 0
