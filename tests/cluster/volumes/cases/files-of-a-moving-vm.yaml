# A quiet guest opens nothing after a move, so no node has a map. Its files stay all the same: an
# administrator tries every 20 ms, before, during and after the move.
name: the files of a VM that is on are kept through every kind of move
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [2GiB], luns: {vms: 256MiB}}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node3}}}
vms:
  db:
    cluster: office
    node: node1
    memory: 256KiB
    disks: [{size: 4MiB, place: office/Volume1, parent: gold/base.vhd}]
    guest: {ledgers: [{records: 64, batch: 8, every: 10min}]}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2}, as: live}
  - {at: 2s, quick-migrate: {vm: db, to: node1}, as: quick}
  - {at: 4s, fail-over: {vm: db, to: node2}, as: cold}
  - {at: 6s, fault: {machine: node2, crash: true}}
  - {at: 500ms, every: 80ms, times: 170, delete-file: {volume: office/Volume1, path: db/disk1.vhd}}
  - {at: 520ms, every: 80ms, times: 170, delete-file: {volume: office/Volume1, path: gold/base.vhd}}
  - {at: 540ms, every: 80ms, times: 170, put-file: {volume: office/Volume1, path: db/disk1.vhd, size: 0B}}
  - at: 560ms
    every: 80ms
    times: 170
    rename-file: {volume: office/Volume1, path: db/disk1.vhd, to: old.vhd}
  - {at: 15s, restart: db}
end: {at: 17s}
expect:
  - live.outcome == succeeded and quick.outcome == succeeded and cold.outcome == succeeded
  - db.state == running and db.io.failed == 0 and db.ledger.missing == 0
  - office/Volume1.problems == 0
accept: [failed-order/delete-file1, failed-order/delete-file2, failed-order/put-file1, failed-order/rename-file1]
