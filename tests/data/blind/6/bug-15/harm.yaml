networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans: {array: {portals: [storage], path-timeout: 4s, disks: [1GiB], luns: {vms: 900MiB}}}
nodes: {node1..node3: {memory: 1GiB, nics: [lan, storage]}}
clusters:
  office: {nodes: node*, volumes: {V: {lun: array/vms, coordinator: node1}}}
vms:
  db1..db2:
    cluster: office
    node: node2..node3
    memory: 1MiB
    disks: [{size: 256MiB, place: office/V, as: vhd}]
    guest:
      io:
        - {size: 1MiB, writes: 100%, rate: 20/s, order: sequential, start: 8MiB}
        - {size: 1MiB, rate: 10/s, start: 8MiB}
      ledgers: [{records: 256, batch: 1, every: 200ms}]
timeline:
  - {at: 10s, restart: db1}
  - {at: 10s, restart: db2}
end: {at: 14s}
expect: [each(db*.state == running), each(db*.io.failed == 0), each(db*.ledger.missing == 0)]
