networks: {lan: 1Gbit/s, back: 1Gbit/s, san: 1Gbit/s}
sans: {array: {portals: [san], path-timeout: 4s, disks: [1GiB], luns: {vms: 256MiB}}}
nodes: {node1..node3: {memory: 64MiB, nics: [lan, back, san]}}
clusters: {office: {nodes: node*, volumes: {V: {lun: array/vms, coordinator: node1}}}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, disks: [{size: 64MiB, place: office/V}], guest: {ledgers: [{records: 1024, batch: 1, every: 200ms}]}}
timeline:
  - {at: 3s, redirect: {volume: office/V}}
  - {at: 8s, fault: {link: node2/lan, loss: 100%, for: 15s}}
  - {at: 30s, fault: {link: node2/back, loss: 100%, for: 15s}}
end: {at: 2min}
expect: [db.state == running]
