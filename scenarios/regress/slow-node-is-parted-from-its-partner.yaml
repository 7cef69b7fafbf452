# node1 loses its heartbeats, and still reaches the witness over a slow link. Either node may win.
name: slow node is parted from its partner
networks: {cluster: 1Gbit/s, storage: 1Gbit/s}
file-servers:
  filer:
    portals: [storage]
    controllers: 1
    disks: [{size: 1GiB, model: flash-protected}]
    shares: {smb: {size: 256MiB, continuous: true}}
nodes:
  node1..node2: {memory: 256MiB, nics: [cluster, storage]}
clusters:
  office: {nodes: node*, witness: filer/smb, share-pause-limit: 0s}
vms:
  db2: {cluster: office, memory: 1MiB}
  db3: {cluster: office, memory: 1MiB}
accept: [added-faults]
timeline:
- {at: 1s, fault: {link: node1/*, delay: 500ms, for: 7s}, as: fuzz1}
- {at: 2s, fault: {link: node1/cluster, down: true, for: 5s}, as: fuzz2}
end: {at: 10s}
