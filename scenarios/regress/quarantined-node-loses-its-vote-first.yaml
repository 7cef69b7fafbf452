# Three votes become one. On the way the two voters must be the healthy nodes, for node3 fails again.
name: quarantined node loses its vote first
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: dynamic, quarantine: {threshold: 1, duration: 15s}}
vms:
  bystander: {cluster: office, node: node1, memory: 128KiB}
timeline:
- {at: 10008551518ns, fault: {machine: node3, crash: true, for: 1s}}
- {at: 11012ms, fault: {link: "node3/*", down: true, for: 10s}}
end: {at: 30s}
expect:
- bystander.longest-pause < 1ms
