# node1 can send no heartbeats, but reaches the witness, and removes node2. Nobody can tell that from a partition, in
# which either may win. The oracle took db for a bystander.
name: mute node keeps the witness
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [1GiB], luns: {vote: 512MiB}}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, witness: array/vote}
vms:
  db: {cluster: office, node: node2, memory: 128KiB, failover: {possible-owners: [node2]}}
timeline:
- call: {machine: node1, name: rt_send, in: transport_send}
  nth: 30
  fault: {machine: node1, call-fails: true, for: 10s}
end: {at: 40s}
expect: [db.state == running]
