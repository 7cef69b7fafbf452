# The cluster leaves such a VM off after a failure of its node. The checkup must not demand a failover.
name: a VM that does not start by itself is on a node that hangs
networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 16MiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms:
  lab: {cluster: office, node: node1, memory: 128KiB, failover: {priority: no-auto-start}}
  web: {cluster: office, node: node1, memory: 128KiB}
timeline:
  - {at: 2s, fault: {machine: node1, freeze: true}}
  - {at: 3s, checkup: {}, as: look}
end: {after-last: 1s}
expect: [web.state == running, look.outcome == succeeded]
