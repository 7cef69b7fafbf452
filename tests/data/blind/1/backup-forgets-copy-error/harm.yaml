name: backup-forgets-copy-error
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 10GiB, model: flash, keeps: none, lazy-cache: true}], luns: {vms: 1GiB}}
nodes:
  node1..node3: {memory: 1GiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1}}}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 32MiB, place: office/Volume1}]
    guest: {ledgers: [{batch: 4, every: 100ms}]}
timeline:
  - {at: 5s, backup: {volume: office/Volume1, rate: 4Mbit/s}, as: nightly}
  - {at: 5.5s, fault: {disk: array/disk1, read-errors: 100%, for: 2s}}
  - {at: 20s, restore: {vm: db, from: nightly}, as: back}
end: {at: 30s}
expect: [nightly.outcome == failed, db.ledger.missing == 0]
