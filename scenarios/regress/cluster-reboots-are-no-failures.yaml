# When all nodes reboot together, none of them is unreliable.
name: a whole cluster is rebooted as often as its quarantine allows a node to fail
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quarantine: {threshold: 2}}
timeline:
  - {at: 5s, shut-down: {machine: office, for: 1s}}
  - {at: 10s, shut-down: {machine: office, for: 1s}}
end: {at: 20s}
expect: [node1.membership == up, node2.membership == up]
