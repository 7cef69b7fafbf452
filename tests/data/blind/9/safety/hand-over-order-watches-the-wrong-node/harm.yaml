name: a failover is ordered while the node of the VM is cut off
networks: {lan: 100Mbit/s}
nodes: {n1..n3: {memory: 16MiB, nics: [lan]}}
clusters: {c: {nodes: n*}}
vms:
  db: {cluster: c, node: n1, memory: 1MiB}
timeline:
  - {at: 1s, fault: {link: n1/lan, down: true, for: 12s}}
  - {at: 5.05s, fail-over: db, as: order}
end: {at: 60s}
expect:
  - order.outcome == failed      # the cluster lost the node, so the VM was not shut down in order
