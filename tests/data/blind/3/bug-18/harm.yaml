networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 100GiB, model: flash, keeps: none, lazy-cache: true}], luns: {vms: 20GiB}, path-timeout: 4s}
nodes:
  node1..node3: {memory: 1GiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1, write-through: false}}}
vms:
  db: {cluster: office, node: node2, memory: 16MiB, disks: [{size: 1GiB, place: office/Volume1}], guest: {io: [{writes: 50%, rate: 100/s, span: 1MiB}]}}
timeline:
  - {at: 5s, fault: {machine: array, crash: true, for: 100ms}}
end: {at: 30s}
expect:
  - db.io.failed == 0
