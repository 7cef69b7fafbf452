name: disks marked released too late
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], path-timeout: 30s, disks: [{size: 4GiB, model: flash, keeps: none, lazy-cache: true}], luns: {vms: {size: 1GiB, shared: true}}}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan, storage]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 64MiB, place: array/vms}]
    guest: {io: [{writes: 50%, fua: 100%, rate: 50/s}]}
timeline:
  - {at: 1s, fault: {disk: array/disk1, stuck: true, for: 8s}}
  - {at: 1500ms, live-migrate: {vm: db, to: node2}, as: move}
end: {at: 30s}
expect: [db.state == running, db.io.failed == 0, db.io.done > 800]
