# The import emptied the first disk, and only then failed because the second was out of reach.
name: an export is imported while a removed disk is out of reach
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {system: 256MiB, data: 256MiB}}}
nodes:
  node1: {memory: 64MiB, nics: [lan]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 2MiB, place: array/system}, {size: 2MiB, place: array/data, bus: scsi}]
    guest: {ledgers: [{disk: 1, records: 64, batch: 1, every: 500ms}]}
timeline:
  - {at: 5s, export: db, as: copy}
  - {at: 8s, remove-disk: db}
  - {at: 11s, power: {machine: db, do: power-off}}
  - {at: 12s, import: {vm: db, from: copy}, as: back}
  - {at: 14s, power: {machine: db, do: power-on}}
end: {at: 20s}
expect:
  - back.outcome == refused and db.io.failed == 0
