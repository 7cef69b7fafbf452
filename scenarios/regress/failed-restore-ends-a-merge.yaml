# A restore interrupts the merge of a deleted snapshot, and fails. Nothing was left to merge, and the deletion never
# ended.
name: failed restore ends a merge
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [1GiB], luns: {vms: 128MiB}}
nodes:
  node1: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: [node1], volumes: {One: {lun: array/vms}}}
vms:
  db:
    cluster: office
    memory: 128KiB
    disks: [{size: 2MiB, place: office/One, as: vhd, used: 1MiB}]
    guest: {ledgers: [{disk: 1, records: 64, every: 1s}]}
    backup-service: false
timeline:
- {at: 1s, backup: {volume: office/One}, as: night}
- {at: 10s, snapshot: {vm: db, memory: false}}
- {at: 15s, delete-snapshot: db, as: delete}
- {at: 15001ms, restore: {vm: db, from: night, rate: 1Mbit/s}, as: back}
- {at: 17s, fault: {disk: array/disk1, write-errors: 100%, flush-errors: 100%, for: 20s}}
end: {at: 60s}
expect: [back.outcome == failed, delete.outcome == failed, db.state == powered-down]
