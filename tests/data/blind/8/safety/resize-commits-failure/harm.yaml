networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans: {array: {portals: [san], path-timeout: 4s, disks: [1GiB], luns: {vms: 256MiB}}}
nodes: {node1..node3: {memory: 64MiB, nics: [lan, san]}}
clusters: {office: {nodes: node*, volumes: {V: {lun: array/vms, coordinator: node1}}}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, disks: [{size: 64MiB, place: office/V, as: fixed-vhdx, bus: scsi}], guest: {ledgers: [{records: 1024, batch: 1, every: 200ms}]}}
timeline:
  - {at: 3s, put-file: {volume: office/V, path: a, size: 140MiB}}
  - {at: 5s, resize-disk: {vm: db, disk: 1, size: 160MiB}, as: grow}
end: {at: 30s}
expect: [grow.outcome != succeeded]
