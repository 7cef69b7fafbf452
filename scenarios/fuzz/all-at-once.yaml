# For `orrery fuzz`: one replicated VM meets every feature, with large requests that cross block boundaries.
name: every feature between two clusters
hard-guests: true
ranges:
  target: [east/Two, store/flat]
  format: [vhd, part]
networks: {lan: 1Gbit/s, san: {rate: 1Gbit/s, delay: 500us}}
sans:
  store:
    portals: [san]
    path-timeout: 3s
    disks: [{size: 2GiB, model: sas-15k, lazy-cache: true}]
    luns: {one: 256MiB, two: 256MiB, flat: {size: 256MiB, shared: true}, vote: 512MiB}
  annex: {portals: [san], path-timeout: 3s, disks: [{size: 1GiB, model: flash, lazy-cache: true}], luns: {data: 256MiB}}
nodes:
  e1..e2: {memory: 16MiB, nics: [lan, san]}
  w1..w2: {memory: 16MiB, nics: [lan, san]}
clients:
  files: {nics: [lan]}
clusters:
  east: {nodes: e*, heartbeat: {threshold: 3}, witness: store/vote, volumes: {One: store/one, Two: store/two}}
  west: {nodes: w*, heartbeat: {threshold: 3}, witness: files, volumes: {Data: annex/data}}
vms:
  erp:
    cluster: east
    node: e1
    memory: 256KiB
    dynamic-memory: {minimum: 128KiB, maximum: 1MiB}
    disks: [{size: 4MiB, place: east/One, as: $format}, {size: 1MiB, place: east/One, bus: scsi}]
    guest:
      demand: {size: 128KiB, phases: [{every: 10s, for: 4s, size: 512KiB}]}
      balloon: {after: 1s}
      io: [{writes: 70%, size: 24KiB, rate: 1/s, depth: 2, start: 1920KiB, span: 240KiB, flush-every: 3}]
      ledgers: [{disk: 2, records: 64, batch: 1, every: 2s}]
    replica: {to: west, every: 30s, points: 1, as: $format}
timeline:
  - {at: 2s, add-disk: {vm: erp, size: 1MiB}, outcome: succeeded}
  - {at: 4s, snapshot: erp, outcome: succeeded}
  - {at: 7s, backup: {volume: east/One, rate: 20Mbit/s}, outcome: succeeded}
  - {at: 8s, move-storage: {vm: erp, to: $target, rate: 40Mbit/s}, outcome: succeeded}
  - {at: 16s, drain: {node: e1}, as: patch, outcome: succeeded}
  - {at: 19s, delete-snapshot: erp, outcome: succeeded}
  - {at: 22s, return: {drain: patch}, outcome: succeeded}
  - {at: 25s, remove-disk: {vm: erp, disk: 3}, outcome: succeeded}
  - {at: 28s, move-storage: {vm: erp, to: east/One, rate: 40Mbit/s}, outcome: succeeded}
end: {at: 36s}
expect:
  - east.quorum and west.quorum
  - erp.state == running
  - erp.replica.age < 2min
  - erp.replica.state == replicating
  - erp.ledger.damaged == 0
