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
  - {at: 5s, rename-file: {volume: office/Volume1, path: a.iso, to: b.iso}, as: ren}
  - {at: 5002200us, fault: {machine: node1, crash: true}}
end: {at: 30s}
expect:
  - ren.outcome == succeeded
