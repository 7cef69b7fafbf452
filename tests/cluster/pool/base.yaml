# Four nodes with four drives each and a witness, as in Microsoft's examples of pool quorum.
networks: {lan: 10Gbit/s}
nodes:
  hv1..hv4: {memory: 1GiB, nics: [lan], disks: [&drive {size: 8GiB, model: nvme}, *drive, *drive, *drive]}
clients:
  share: {nics: [lan]}
clusters:
  prod:
    nodes: hv*
    witness: share
    pool: {disks: hv*/disk*, slab: 4MiB, repair-rate: 1MB/s}
    volumes: {V: {size: 1GiB, mirror: 3, coordinator: hv1}}
vms:
  db:
    cluster: prod
    node: hv1
    memory: 1MiB
    disks: [{size: 64MiB, place: prod/V}]
    guest: {ledgers: [{every: 1s}]}
end: {at: 1min}
