# Four nodes with two storage networks, and two mirrors with data whose slabs are small enough to be many.
networks: {lan: 1Gbit/s, smb1: 10Gbit/s, smb2: 10Gbit/s}
nodes:
  hv1..hv4: {memory: 1GiB, nics: [lan, smb1, smb2], disks: [{size: 96MiB, model: nvme, count: 2}]}
clients:
  share: {nics: [lan]}
clusters:
  prod:
    nodes: hv*
    witness: share
    pool: {disks: hv*/disk*, slab: 1MiB, region: 64KiB, repair-rate: 1MB/s, retire-after: 3s}
    volumes: {A: {size: 64MiB, mirror: 3, coordinator: hv1}, B: {size: 64MiB, mirror: 2, coordinator: hv3}}
vms:
  db1:
    cluster: prod
    node: hv1
    memory: 1MiB
    disks: [{size: 16MiB, used: 16MiB, place: prod/A, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 20/s}]}
  db2:
    cluster: prod
    node: hv1
    memory: 1MiB
    disks: [{size: 16MiB, used: 16MiB, place: prod/B, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 20/s}]}
end: {at: 30s}
expect:
  - each(db*.io.failed == 0)
