networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [100GiB], luns: {vms: 20GiB}, path-timeout: 4s}
nodes:
  node1..node3: {memory: 1GiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1}}}
vms:
  db1..db2: {cluster: office, node: node2, memory: 16MiB, disks: [{size: 1GiB, place: office/Volume1, as: vhd}], guest: {io: [{size: 768KiB, writes: 100%, rate: 30/s, order: sequential, span: 300MiB}, {size: 768KiB, rate: 30/s, span: 150MiB}]}}
timeline:
  - {at: 8s, power: {machine: db1, do: reboot}}
end: {at: 12s}
expect:
  - each(db*.io.failed == 0)
