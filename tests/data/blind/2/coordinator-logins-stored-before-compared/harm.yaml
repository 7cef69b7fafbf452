name: coordinator logins stored before compared
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [{size: 4GiB, model: flash, keeps: none, lazy-cache: true}], luns: {vms: 3GiB}}
nodes:
  node1..node3: {memory: 1GiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1, write-through: false}}}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 64MiB, place: office/Volume1}]
    guest: {io: [{writes: 50%, rate: 50/s, span: 256KiB}]}
timeline:
  - {at: 1s, fault: {link: node2/storage, down: true}}
  - {at: 10s, fault: {machine: array, crash: true, for: 50ms}}
end: {at: 20s}
expect: [db.io.failed == 0]
