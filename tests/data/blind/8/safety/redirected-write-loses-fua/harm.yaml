networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans: {array: {portals: [san], path-timeout: 4s, disks: [{size: 1GiB, model: flash, lazy-cache: true, keeps: none}], luns: {vms: 256MiB}}}
nodes: {node1..node3: {memory: 64MiB, nics: [lan, san]}}
clusters: {office: {nodes: node*, volumes: {V: {lun: array/vms, coordinator: node1}}}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, disks: [{size: 64MiB, place: office/V}], guest: {io: [{writes: 60%, rate: 10/s, span: 64KiB, flush-every: 200}]}}
timeline:
  - {at: 3s, redirect: {volume: office/V}}
  - {at: 8s, fault: {machine: array, crash: true, for: 1s}}
end: {at: 30s}
expect: [db.state == running]
