# For `orrery fuzz`: disks that are added, removed and moved between the shared volumes of a cluster.
name: three nodes move disks between two volumes
hard-guests: true
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: flash}]
    luns: {one: 64MiB, two: 64MiB}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/one, Volume2: array/two}}
vms:
  db:
    cluster: office
    memory: 1MiB
    disks:
      - {size: 2MiB, place: office/Volume1, as: vhd}
      - {size: 1MiB, place: office/Volume2, bus: scsi}
    guest:
      io: [{writes: 50%, rate: 5/s, span: 256KiB, flush-every: 4}]
      ledgers: [{disk: 2, records: 64, batch: 2, every: 500ms}]
timeline:
  - {at: 13s, remove-disk: db, outcome: refused}
  - {at: 21s, add-disk: db, outcome: refused}
  - {at: 3s, every: 8s, times: 4, move-storage: {vm: db, to: office/Volume2, rate: 2Mbit/s}, outcome: succeeded}
  - {at: 7s, every: 8s, times: 4, move-storage: {vm: db, to: office/Volume1, rate: 2Mbit/s}, outcome: succeeded}
end: {at: 40s}
expect: [db.state == running]
