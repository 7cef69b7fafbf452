# For `orrery fuzz`: disks that are added, removed and moved, on nodes outside of a cluster.
name: two nodes with disks of their own, and an array
hard-guests: true
networks: {lan: 10Mbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: sas-7200}]
    luns: {shared: {size: 1GiB, shared: true}, owned: {size: 1GiB, mount-time: 100ms, unmount-time: 100ms}}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan, storage], disks: [{size: 1GiB, model: flash}]}
vms:
  db1..db2:
    node: node1..node2
    memory: 1MiB
    disks: [{size: 2MiB, used: 512KiB}, {size: 2MiB, place: array/shared, as: vhd, bus: scsi}]
    guest:
      io: [{writes: 50%, rate: 5/s, span: 128KiB, flush-every: 4}]
      ledgers: [{disk: 2, records: 64, batch: 2, every: 500ms}]
timeline:
  - {at: 1s, every: 8s, times: 4, live-migrate: {vm: db1, to: node2, over: [lan], storage: local}, outcome: succeeded}
  - {at: 5s, every: 8s, times: 4, live-migrate: {vm: db1, to: node1, over: [lan], storage: local}, outcome: succeeded}
  - {at: 2s, every: 8s, times: 4, move-storage: {vm: db2, to: array/owned, rate: 4Mbit/s}, outcome: succeeded}
  - {at: 6s, every: 8s, times: 4, move-storage: {vm: db2, to: array/shared, rate: 4Mbit/s}, outcome: succeeded}
end: {at: 40s}
