# The target owns the VM, and is lost before it runs it. The source still has the memory, and gets the
# VM back although it is paused. Otherwise it would wait for a verdict that nobody gives.
name: the target of a drain is lost during the hand-over
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: share}
vms:
  db: {cluster: office, node: node1, memory: 128KiB}
timeline:
  - {at: 2s, drain: node1, as: out}
  - {when: out-db.step == resume, fault: {machine: node2, crash: true}}
end: {at: 30s}
expect: [out.outcome == failed, db.node == node1, db.state == running, db.restarts == 0]
