# The patch leaves the node out and says so. The oracle `orders` must not demand a reboot.
name: the only node of a patch is evicted
networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 16MiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
timeline:
  - {at: 2s, evict: node1}
  - {at: 5s, patch: {cluster: office, nodes: [node1], reboot: 1s}, as: night}
end: {at: 20s}
expect: [night.outcome == succeeded, node1.state == running]
