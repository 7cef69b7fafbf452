networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans: {array: {portals: [storage], path-timeout: 4s, disks: [{size: 1GiB, model: flash, lazy-cache: true, keeps: none}], luns: {vms: 256MiB}}}
nodes: {node1..node3: {memory: 1GiB, nics: [lan, storage]}}
clusters:
  office: {nodes: node*, volumes: {V: {lun: array/vms, coordinator: node1}}}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 16MiB, place: office/V}]
    guest: {io: [{writes: 30%, fua: 100%, rate: 20/s, span: 256KiB}]}
timeline:
  - {at: 5s, fault: {machine: array, crash: true, for: 2s}}
end: {at: 15s}
expect: [db.state == running, db.io.failed == 0]
