# For `orrery fuzz`: an SMB share and redirected I/O, each spread over two equal networks.
name: storage on two equal networks
hard-guests: true
ranges:
  continuous: [true, false]
  takeover: [3s, 15s]
networks: {a: 1Gbit/s, b: 1Gbit/s}
file-servers:
  nas: {portals: [a, b], controllers: 2, takeover: $takeover, disks: [1GiB], shares: {vms: {size: 256MiB, continuous: $continuous}}}
sans:
  array: {portals: [a, b], disks: [1GiB], luns: {vms: 256MiB}}
nodes:
  node1..node3: {memory: 256MiB, nics: [a, b]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node3}}}
vms:
  db1:
    cluster: office
    memory: 1MiB
    disks: [{size: 4MiB, place: nas/vms, as: vhd}]
    guest: {io: [{writes: 50%, rate: 10/s, depth: 4, span: 64KiB, flush-every: 5}]}
  db2:
    cluster: office
    memory: 1MiB
    disks: [{size: 4MiB, place: office/Volume1, as: vhd}]
    guest: {io: [{writes: 50%, rate: 10/s, depth: 4, span: 64KiB}]}
timeline:
  - {at: 2s, redirect: {volume: office/Volume1, for: 25s}, outcome: succeeded}
end: {at: 30s}
expect:
  - office.quorum
  - each(db*.state == running)
