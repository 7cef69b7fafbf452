# The only network with heartbeats is slow at node1, which still reaches the witness and removes node2. That is a
# partition, in which either may win. The oracle took db3 for a bystander.
name: late heartbeats part two nodes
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
timeline:
- {at: 1s, fault: {link: node1/cluster, delay: 2s, direction: to, for: 5s}}
- {at: 1s, fault: {machine: node1, reboot: true, for: 1ms}}
end: {at: 10s}
accept: [early-end/db3]
