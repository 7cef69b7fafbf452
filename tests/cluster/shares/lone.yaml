# Two hosts without a cluster, and a VM on a local disk that is to go to their share.
networks: {lan: 100Mbit/s, storage: 1Gbit/s}
file-servers:
  filer: {portals: [storage], disks: [1GiB], shares: {vms: {size: 256MiB, protocol: nfs}}}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan, storage], disks: [1GiB]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 8MiB, used: 7MiB}]
    guest: {ledgers: [{every: 500ms, records: 64}]}
