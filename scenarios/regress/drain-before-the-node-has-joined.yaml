# The cluster had yet to hear of the VM, so it moved nothing, and the drain said that the node was empty.
name: a node is drained before its cluster service has started
networks: {lan: 100Mbit/s}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  db: {cluster: office, node: node1, memory: 1MiB}
timeline:
  - {call: {machine: node1, name: rt_store_put, object: cluster/boot}, fault: {machine: node1, call-hangs: true, for: 6s}}
  - {at: 3s, drain: {node: node1}, as: out, outcome: failed}
end: {at: 4s}
expect: [out.moved == 0, out.failed == 1]
accept: [early-end]
