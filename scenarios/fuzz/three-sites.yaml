# For `orrery fuzz`: a VM with growing VHDX files is replicated over two hops, fails over and comes back.
name: three sites, VHDX, resize, snapshots, backup and a planned round trip
hard-guests: true
ranges:
  version: [none, 2012-r2, 2022]
  format: [vhdx, fixed-vhdx, vhd]
networks: {lan: 1Gbit/s, san: {rate: 1Gbit/s, delay: 1ms}, wan: {rate: 10Mbit/s, delay: 5ms}}
sans:
  array: {portals: [san], controllers: 2, path-timeout: 3s, disks: [{size: 8GiB, model: sas-7200, lazy-cache: true}], luns: {one: 1GiB, two: 1GiB}}
nodes:
  a1..a3: {memory: 32MiB, nics: [lan, san, wan]}
  mid: {memory: 32MiB, nics: [wan], disks: [{size: 2GiB, model: flash, lazy-cache: true}]}
  far: {memory: 32MiB, nics: [wan], disks: [{size: 2GiB, model: sas-15k, lazy-cache: true}]}
clusters:
  main: {nodes: a*, version: $version, isolation: 0s, heartbeat: {threshold: 3}, volumes: {One: {lun: array/one, write-through: false}, Two: array/two}}
vms:
  db:
    cluster: main
    node: a1
    memory: 256KiB
    disks: [{size: 2MiB, place: main/One, as: $format}, {size: 1MiB, place: main/One, as: vhdx, bus: scsi}]
    guest: {ledgers: [{records: 64, batch: 2, every: 2s}, {disk: 2, records: 64, batch: 1, every: 2s}, {disk: 2, start: 1MiB, records: 64, batch: 1, every: 2s}]}
    replica: {to: mid, every: 30s, points: 1, as: vhdx, first-copy: done, resync: {from: 0s, for: 24h}, extend: {to: far, every: 5min, as: vhdx}}
timeline:
  - {at: 2s, resize-disk: {vm: db, disk: 2, size: 2MiB, side: extended}, outcome: succeeded}
  - {at: 3s, resize-disk: {vm: db, disk: 2, size: 2MiB, side: replica}, outcome: succeeded}
  - {at: 4s, resize-disk: {vm: db, disk: 2, size: 2MiB}, outcome: succeeded}
  - {at: 6s, snapshot: db, outcome: succeeded}
  - {at: 8s, backup: {volume: main/One, rate: 40Mbit/s}, outcome: succeeded}
  - {at: 9s, quick-migrate: {vm: db, to: a2}, outcome: succeeded}
  - {at: 13s, move-storage: {vm: db, to: main/Two}, outcome: succeeded}
  - {at: 17s, delete-snapshot: db, outcome: any} # the move may still be under way
  - {at: 21s, replicate: {vm: db, side: extended}, outcome: succeeded}
  - {at: 24s, fail-over: {vm: db, to: replica, how: planned}, outcome: succeeded}
  - {at: 34s, fail-over: {vm: db, to: replica, how: planned}, outcome: succeeded}
end: {at: 42s}
expect:
  - db.ledger.damaged == 0 and db.ledger.missing == db.replica.lost-records
  - db.state == running or db.node == mid
