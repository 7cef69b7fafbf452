# Only a later migration names that LUN, so nothing stands in the way.
name: the disks move while the target of a migration without disks hangs
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 1GiB, model: flash}], luns: {shared: {size: 256MiB, shared: true}, own: {size: 256MiB, mount-time: 1ms, unmount-time: 1ms}}}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage], disks: [{size: 1GiB, model: flash}]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 2MiB, used: 1MiB}, {size: 2MiB}]
    guest: {ledgers: [{disk: 2, records: 64, batch: 1, every: 500ms}]}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2}, as: move}
  - {when: move.start, delay: 3ms, fault: {machine: node2, freeze: true, for: 15s}}
  - {when: move.end, delay: 1s, move-storage: {vm: db, to: array/shared}, as: second}
  - {at: 25s, live-migrate: {vm: db, to: node2, storage: array/shared}, as: later}
end: {at: 27s}
expect:
  - move.outcome == failed and second.outcome == succeeded
