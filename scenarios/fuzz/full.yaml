# For `orrery fuzz`: a thin LUN fills up and gets more space. Large writes meet small TCP buffers.
name: tiny limits
hard-guests: true
ranges:
  space: 1MiB..2MiB
  format: [vhd, part]
  digests: [true, false]
networks: {lan: 1Gbit/s, storage: 10Mbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 2s
    digests: $digests
    max-burst: 4KiB
    outstanding-r2ts: 16
    disks: [{size: 1GiB, space: $space}]
    luns: {vms: 128MiB}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan, storage], tcp: {send-buffer: 64KiB}}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, pause-after: 2s}}}
vms:
  db:
    cluster: office
    memory: 2MiB
    disks: [{size: 4MiB, place: office/Volume1, as: $format}]
    guest: {io: [{size: 64KiB, depth: 16, writes: 100%, order: sequential, rate: 1/s}]}
timeline:
  - {at: 25s, add-space: {disk: array/disk1, size: 512MiB}, outcome: succeeded}
end: {at: 30s}
expect: [office.quorum, db.state == running]
