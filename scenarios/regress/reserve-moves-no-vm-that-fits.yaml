# yaml-language-server: $schema=../../docs/orrery.schema.json
# A scenario that crashes a host by its name relies on which VMs start there. A reserve changes that only for a VM that it bars.
name: a reserve moves no VM that fits
vary:
  - {memory: 8GiB, node: node1}
  - {memory: 13GiB, node: node2}
networks: {lan: 1Gbit/s}
nodes:
  node1: {memory: 16GiB, reserve: 4GiB, nics: [lan]}
  node2: {memory: 15GiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  web: {cluster: office, memory: $memory}
end: {at: 1s}
expect:
  - web.node == $node
