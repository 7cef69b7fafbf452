# The volume runs full after about 2 s: after, during or before a live migration. The move may fail,
# but the VM goes on when there is room again.
name: a shared volume runs full around a live migration
vary: {start: [1500ms, 1800ms, 1900ms, 1950ms, 2s, 2500ms, 4s]}
networks: {lan: 1Gbit/s, cluster: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [1TiB], luns: {vms: 2GiB}}
nodes:
  node1..node3: {memory: 8GiB, nics: [lan, cluster, storage]}
clusters:
  office:
    nodes: node*
    volumes: {Volume1: {lun: array/vms, coordinator: node1}}
vms:
  db:
    cluster: office
    node: node2
    memory: 16MiB
    nics: [lan]
    disks: [{size: 10GiB, place: office/Volume1, as: vhd}]
    guest:
      io: [{depth: 2, writes: 70%, rate: 50/s, span: 512MiB}]
      ledgers: [{start: 9GiB, every: 200ms}]
timeline:
  - {at: 100ms, put-file: {volume: office/Volume1, path: filler.iso, size: 1900MiB}, as: fill}
  - {at: $start, live-migrate: {vm: db, to: node3}, as: move}
  - {at: 12s, delete-file: {volume: office/Volume1, path: filler.iso}}
end: {at: 20s}
expect:
  - fill.outcome == succeeded and db.state == running and db.restarts == 0
  - db.io.failed == 0 and db.ledger.missing == 0
report: [{show: move.outcome}, {show: db.io.pauses}, {show: office/Volume1.growth-waits}]
accept: [failed-order/move]
