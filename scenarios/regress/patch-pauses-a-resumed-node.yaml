# The patch had found the node paused, and paused it again at its end, over the later order.
name: a paused node is resumed while it is being patched
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  db: {cluster: office, node: node2, memory: 128KiB}
timeline:
  - {at: 1s, pause-node: node1}
  - {at: 3s, patch: {cluster: office, reboot: 5s, rejoin: 20s, wait: 10s}, as: night}
  - {at: 6s, resume-node: node1, as: back}
end: {at: 40s}
expect: [night.outcome == succeeded, back.outcome == succeeded, not node1.paused]
