# The reader finds the connection broken while the writer is still in its write.
name: an iSCSI connection breaks while its send buffer is full
vary: {at: [1s, 1100ms, 1300ms]}
networks: {san: 10Mbit/s}
sans:
  array: {portals: [san], path-timeout: 4s, disks: [1GiB], luns: {vms: 256MiB}}
nodes:
  node1: {memory: 16MiB, nics: [san], tcp: {send-buffer: 16KiB}}
vms:
  db: {node: node1, memory: 4MiB, disks: [{size: 4MiB, place: array/vms}], guest: {io: [{size: 256KiB, depth: 4, writes: 100%}]}}
timeline:
  - {at: $at, fault: {connection: {from: node1, to: array/controller1, port: 3260}, tcp-reset: true, for: 1ms}}
  - {at: 5s, fault: {link: node1/san, down: true, for: 6s}}
end: {at: 20s}
expect: [db.io.failed == 0]
