networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans: {array: {portals: [storage], path-timeout: 4s, disks: [1GiB], luns: {vms: 256MiB}}}
nodes: {node1..node3: {memory: 1GiB, nics: [lan, storage]}}
clusters:
  office: {nodes: node*, volumes: {V: {lun: array/vms, coordinator: node1}}}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 16MiB, place: office/V}]
    guest: {ledgers: [{start: 8260KiB, records: 256, batch: 1, every: 200ms}]}
timeline:
  - {at: 5s, backup: {volume: office/V}, as: monday}
  - {at: 12s, restore: {vm: db, from: monday}, as: back}
end: {at: 20s}
expect: [monday.outcome == succeeded, back.outcome == succeeded, db.state == running, db.ledger.missing == 0, db.ledger.damaged == 0]
