# Quorum is forced on node3. The old nodes boot behind a partition and start a second db, which ends
# later. The first runs throughout, and the verdict has to follow it.
name: the old site returns while the forced site cannot be reached
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 1GiB, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: dynamic, version: none}
vms:
  db: {cluster: office, node: node1, memory: 4MiB, failover: {boot-time: 0s}}
timeline:
  - {at: 10s, fault: {machine: [node1, node2], crash: true, for: 50s}}
  - {at: 30s, force-quorum: node3}
  - {at: 50s, fault: {between: [node1, node2], and: node3, partition: true, for: 70s}}
end: {at: 3min}
expect:
  - db.state == running and db.node == node3 and db.away < 30s and db.restarts == 1
accept: [data-loss/db]
