thresholds: {journal-blocks: 90}
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans: {array: {portals: [storage], path-timeout: 4s, disks: [1GiB], luns: {vms: 900MiB}}}
nodes: {node1..node3: {memory: 1GiB, nics: [lan, storage]}}
clusters:
  office: {nodes: node*, volumes: {V: {lun: array/vms, coordinator: node1}}}
vms:
  db:
    cluster: office
    node: node1
    memory: 1MiB
    disks: [{size: 256MiB, place: office/V, as: vhd}]
    guest:
      io: [{writes: 100%, rate: 10/s, start: 8MiB, flush-every: 2}]
      ledgers: [{records: 256, batch: 1, every: 200ms}]
timeline:
  - {at: 1000ms, put-file: {volume: office/V, path: f0.iso, size: 1MiB}}
  - {at: 1200ms, put-file: {volume: office/V, path: f1.iso, size: 1MiB}}
  - {at: 1400ms, put-file: {volume: office/V, path: f2.iso, size: 1MiB}}
  - {at: 1600ms, put-file: {volume: office/V, path: f3.iso, size: 1MiB}}
  - {at: 4s, snapshot: {vm: db, memory: false}}
  - {at: 6s, fault: {machine: node1, crash: true}}
end: {at: 30s}
expect: [db.state == running, db.io.failed == 0, db.ledger.missing == 0, db.snapshots.count == 1]
