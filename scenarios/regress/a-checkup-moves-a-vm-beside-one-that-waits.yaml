# web waits on node2 for its CD, and so keeps db away. The checkup must choose another order for its test.
name: a checkup moves no VM to the node of one that waits
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan]}
clients:
  isos: {nics: [lan]}
clusters:
  office: {nodes: node*, failover: {strict-anti-affinity: true}}
vms:
  db: {cluster: office, node: node1, memory: 128KiB, failover: {anti-affinity: apart}}
  web: {cluster: office, node: node2, memory: 128KiB, cds: isos, failover: {anti-affinity: apart}}
timeline:
  - {at: 2s, fault: {machine: isos, crash: true}}
  - {at: 3s, fault: {machine: web, crash: true}}
  - {at: 30s, checkup: {}, as: look}
end: {when: look.end, at-most: 1h}
expect: [db.state == running, web.group == pending]
