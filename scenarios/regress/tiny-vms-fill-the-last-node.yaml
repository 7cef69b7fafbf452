# Each VM takes 2 MiB of its host, however small it is. The oracle added up their sizes, and expected all four on node1.
name: tiny VMs fill the last node
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 8MiB, nics: [lan]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: share}
vms:
  web1..web4: {cluster: office, memory: 128KiB}
timeline:
- {at: 12s, fault: {machine: node2, crash: true, for: 100s}}
end: {at: 100s}
accept: [early-end/web4]
