# The requests that waited for room held all workers of the shared volume.
name: requests that wait for room stall a neighbour that needs none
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
    memory: 1MiB
    disks: [{size: 32MiB, place: office/Volume1, as: vhd}]
    guest: {io: [{depth: 128, writes: 100%, rate: 200/s}]}
  old:
    cluster: office
    node: node2
    memory: 128KiB
    disks: [{size: 40MiB, place: office/Volume1, as: fixed-vhd}]
    guest: {io: [{rate: 5/s, span: 64KiB}]}
end: {at: 10s}
expect: [db.io.pauses > 0, old.io.longest-stall < 2s]
accept: [still-down/db]
