networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [100GiB], luns: {vms: 20GiB}, path-timeout: 4s}
nodes:
  node1..node3: {memory: 1GiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1}}}
vms:
  db: {cluster: office, node: node3, memory: 16MiB, disks: [{size: 1GiB, place: office/Volume1, as: vhd}], guest: {ledgers: [{every: 50ms, records: 2048}]}}
timeline:
  - {at: 2s, put-file: {volume: office/Volume1, path: a.iso, size: 8MiB}}
  - {at: 4s, fault: {machine: node1, crash: true, for: 10s}}
  - {at: 25s, fault: {machine: node*, crash: true, for: 3s}}
  - {at: 55s, delete-file: {volume: office/Volume1, path: a.iso}, as: del}
end: {at: 60s}
expect:
  - db.io.failed == 0
  - db.ledger.missing == 0
  - db.ledger.damaged == 0
  - del.outcome == succeeded
