# Frames of over 9,000 bytes failed an assertion. Migrations and redirected I/O read 32 KiB at a time, and so failed or
# waited for ever with a receive buffer that could not hold as much.
name: buffers and frames of any size
vary: {buffer: [16KiB, 32KiB, 40KiB, 4MiB], mtu: [576B, 9014B, 9216B]}
networks: {lan: {rate: 10Gbit/s, mtu: $mtu}}
sans:
  array: {portals: [lan], disks: [1GiB], luns: {vms: 512MiB}, tcp: {receive-buffer: $buffer}}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan], disks: [1GiB], tcp: {receive-buffer: $buffer}}
clusters:
  office: {nodes: [node1, node2], volumes: {One: {lun: array/vms, coordinator: node1}}}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 2MiB, used: 256KiB, place: office/One}]
    guest: {io: [{size: 128KiB, rate: 2/s, writes: 50%}]}
    replica: {to: node3, every: 30s}
timeline:
  - {at: 100ms, redirect: office/One}
  - {at: 3s, live-migrate: {vm: db, to: node1}, as: there}
  - {when: there.end, live-migrate: {vm: db, to: node2, compress: {workers: 1}}, as: back}
end: {when: back.end, at-most: 1min}
expect:
  - there.outcome == succeeded and back.outcome == succeeded
  - db.io.done >= 4 and db.io.failed == 0
  - db.replica.state == replicating
