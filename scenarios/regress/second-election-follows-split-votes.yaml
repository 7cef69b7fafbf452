# The network is slower than the nodes' turns to stand, and all three that are left must agree. They vote again before their leases end.
name: second election follows split votes
networks:
  lan: {rate: 1Gbit/s, delay: 20ms}
nodes:
  node1..node4: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, witness: none, quorum: static, heartbeat: 2s, without-quorum: turn-off}
vms:
  web: {cluster: office, node: node2, memory: 128KiB}
timeline:
- {at: 1s, fault: {machine: node1, crash: true, for: 12s}}
end: {at: 20s}
