networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [100GiB], luns: {vms: 20GiB}, path-timeout: 4s}
nodes:
  node1..node3: {memory: 1GiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1, after-full: stay-paused}}}
vms:
  db: {cluster: office, node: node2, memory: 16MiB, disks: [{size: 1GiB, place: office/Volume1, as: vhd}], guest: {ledgers: [{every: 50ms, records: 2048}]}}
timeline:
  - {at: 5s, maintenance: {volume: office/Volume1, for: 5s}}
end: {at: 70s}
expect:
  - db.state == running
