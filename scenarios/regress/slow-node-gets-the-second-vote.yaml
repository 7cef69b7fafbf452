# While node1 is in quarantine, node2 has the only vote. The leader then gave the second vote to node1,
# whose link is still slow, and not to node3. So the two healthy nodes lost their leases.
name: a node returns from quarantine over a slow link
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clusters:
  office:
    nodes: node*
    version: 2016
    heartbeat: {interval: 250ms, threshold: 5}
    isolation: 0s
    quarantine: {threshold: 1, duration: 10s}
vms:
  old: {cluster: office, node: node1, memory: 4MiB}
  web: {cluster: office, node: node2, memory: 1MiB}
timeline:
  - {at: 1s, fault: {link: node1/lan, delay: 2s, for: 20s}}
end: {at: 50s}
expect: [{never: web.paused-for > 0s}, web.restarts == 0]
