# All nodes lose power, and one stays off. Its VM may wait for start-wait, which is longer than the oracles' time limit.
name: start-wait is no late recovery
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, version: 2022, isolation: 5s}
vms:
  web: {cluster: office, node: node3, memory: 256KiB}
timeline:
- {at: 10s, fault: {machine: node3, crash: true}}
- {at: 10s, fault: {machine: [node1, node2], crash: true, for: 1s}}
end: {at: 125s}
expect:
- web.state != running
