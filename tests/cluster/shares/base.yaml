# Three nodes, and a VM on a share. The cases set the protocol.
networks: {cluster: 1Gbit/s, storage: 1Gbit/s}
file-servers:
  filer:
    portals: [storage]
    controllers: 2
    disks: [{size: 1GiB, model: flash, lazy-cache: true, keeps: none}]
    shares: {vms: {size: 256MiB}}
nodes:
  node1..node3: {memory: 256MiB, nics: [cluster, storage]}
clusters:
  office: {nodes: node*}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 8MiB, place: filer/vms}]
    guest: {ledgers: [{every: 200ms, records: 64}]}
