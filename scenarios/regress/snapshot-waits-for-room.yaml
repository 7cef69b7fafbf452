# The thin LUN is full for good, so the snapshot cannot write its manifest. Nothing but room would let the order end.
name: snapshot waits for room
networks: {storage: 10Mbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 2s
    digests: true
    max-burst: 4KiB
    outstanding-r2ts: 16
    disks: [{size: 1GiB, space: 1MiB}]
    luns: {vms: 128MiB}
nodes:
  node1: {memory: 32MiB, nics: [storage]}
clusters:
  office:
    nodes: node*
    volumes: {Volume1: {lun: array/vms, pause-after: 2s}}
    quorum: dynamic-nodes
    without-quorum: turn-off
    spread-volumes: false
vms:
  db:
    cluster: office
    memory: 2MiB
    disks: [{size: 4MiB, place: office/Volume1, as: vhd}]
    guest:
      io:
      - {size: 64KiB, depth: 16, writes: 100%, order: sequential, rate: 1/s, class: compressible}
timeline:
- {at: 20s, snapshot: {vm: db, memory: false}, as: late, outcome: any}
- {when: late.end, delete-snapshot: db, as: tidy, outcome: any}
end: {at: 200s}
expect:
- db.state == paused
accept: [unstarted-order/tidy]
