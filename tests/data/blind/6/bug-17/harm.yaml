networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans: {array: {portals: [storage], path-timeout: 4s, disks: [1GiB], luns: {vms: 256MiB}}}
nodes: {node1..node3: {memory: 1GiB, nics: [lan, storage]}}
clusters:
  office: {nodes: node*, volumes: {V: {lun: array/vms, coordinator: node1, after-full: stay-paused, pause-after: 3s}}}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 16MiB, place: office/V}]
    guest: {ledgers: [{records: 1024, batch: 1, every: 200ms}]}
timeline:
  - {at: 5s, fault: {machine: array, crash: true, for: 20s}}
end: {at: 60s}
expect: [db.state == running]
