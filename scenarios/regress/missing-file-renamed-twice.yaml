# A request that was repeated took the missing file for its own work, and succeeded.
name: a file that never was is renamed or deleted while the coordinator crashes
vary:
  order:
    rename: {at: 3100ms, rename-file: {volume: office/Volume1, path: none.iso, to: b.iso}, as: change}
    delete: {at: 3100ms, delete-file: {volume: office/Volume1, path: none.iso}, as: change}
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage]}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [1GiB], luns: {vms: 64MiB}}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1}}}
timeline:
  - {at: 3s, fault: {machine: node1, crash: true}}
  - $order
end: {at: 30s}
expect:
  - change.outcome == refused
