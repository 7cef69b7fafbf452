# A node returned the maps of closed files only while it had a way to the volume, so the file stayed in use.
name: a file of a VM that is off is deleted during maintenance
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage]}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [1GiB], luns: {vms: 64MiB}}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1}}}
vms:
  db:
    cluster: office
    node: node2
    memory: 128KiB
    disks: [{size: 4MiB, place: office/Volume1}]
    guest: {io: [{writes: 100%, rate: 5/s, span: 64KiB}]}
timeline:
  - {at: 3s, maintenance: office/Volume1}
  - {at: 6s, power: {machine: db, do: power-off}}
  - {at: 15s, delete-file: {volume: office/Volume1, path: db/disk1.vhd}, as: delete}
end: {at: 20s}
expect: [delete.outcome == succeeded]
accept: [still-down/db]
