# For `orrery fuzz`: a VM goes back to a snapshot, a backup and an export.
name: restores, reverts and imports of a replicated VM beside a neighbour that must lose nothing
hard-guests: true
ranges:
  version: [none, 2012, 2025]
  format: [vhdx, vhd, fixed-vhdx]
  kind: [software, hardware]
networks: {lan: 1Gbit/s, san: {rate: 1Gbit/s, delay: 1ms}}
sans:
  array: {portals: [san], controllers: 2, path-timeout: 3s, disks: [{size: 8GiB, model: sas-15k, lazy-cache: true}], luns: {one: 1GiB, two: 1GiB}}
nodes:
  n1..n3: {memory: 16MiB, nics: [lan, san]}
  dr: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: flash, lazy-cache: true}]}
clusters:
  c: {nodes: n*, version: $version, isolation: 0s, heartbeat: {threshold: 3}, volumes: {One: {lun: array/one, write-through: false}, Two: array/two}}
vms:
  erp:
    cluster: c
    node: n1
    memory: 256KiB
    online-resize: scsi
    disks: [{size: 2MiB, place: c/One, as: $format}, {size: 1MiB, place: c/One, as: vhdx, bus: scsi}]
    guest: {ledgers: [{records: 64, batch: 2, every: 1s}, {disk: 2, records: 64, batch: 1, every: 2s}]}
    replica: {to: dr, every: 30s, points: 1, first-copy: done, resync: {from: 0s, for: 24h}}
  side:
    cluster: c
    node: n2
    memory: 128KiB
    disks: [{size: 2MiB, place: c/One, as: vhdx}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
timeline:
  - {at: 2s, snapshot: {vm: erp, name: first}, outcome: succeeded}
  - {at: 4s, backup: {volume: c/One, snapshot: $kind, rate: 100Mbit/s}, as: night, outcome: succeeded}
  - {at: 7s, export: erp, as: out, outcome: any}
  - {at: 9s, live-migrate: {vm: erp, to: n3}, outcome: succeeded}
  - {at: 11s, apply-snapshot: {vm: erp, name: first}, outcome: any}
  - {at: 14s, delete-snapshot: {vm: erp, all: true}, outcome: succeeded}
  - {at: 16s, resize-disk: {vm: erp, disk: 2, size: 2MiB, side: replica}, outcome: succeeded}
  - {at: 17s, resize-disk: {vm: erp, disk: 2, size: 2MiB}, outcome: succeeded}
  - {at: 19s, restore: {vm: erp, from: night, rate: 50Mbit/s}, outcome: succeeded}
  - {at: 24s, move-storage: {vm: erp, to: c/Two}, outcome: succeeded}
  - {at: 28s, power: {machine: erp, do: power-off}, outcome: succeeded}
  - {at: 29s, import: {vm: erp, from: out, rate: 50Mbit/s}, outcome: any}
end: {at: 36s}
expect:
  - side.ledger.missing == 0 and side.ledger.damaged == 0 and erp.ledger.damaged == 0
  - side.state == running
