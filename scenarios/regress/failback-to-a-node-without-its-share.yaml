# A preferred owner is back, and then loses its path to the file server. The VM was moved there, and had no disk.
vary: {protocol: [smb, nfs]}
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
file-servers: {filer: {portals: [storage], disks: [1GiB], shares: {vms: {size: 256MiB, protocol: $protocol}}}}
nodes: {node1..node3: {memory: 16MiB, nics: [lan, storage]}}
clusters: {office: {nodes: node*}}
vms:
  db:
    cluster: office
    node: node2
    memory: 128KiB
    failover: {preferred-owners: [node1], failback: 5s}
    disks: [{size: 1MiB, place: filer/vms}]
    guest: {io: [{rate: 1/s, writes: 50%}]}
timeline:
  - {at: 1s, fault: {machine: node1, crash: true, for: 20s}}
  - {at: 24s, fault: {link: node1/storage, down: true, for: 2min}}
end: {at: 5min}
expect: [db.io.longest-stall < 5s, db.node == node1]
