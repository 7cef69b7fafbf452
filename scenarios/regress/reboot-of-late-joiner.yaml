# The reboot succeeded although the node never rejoined.
name: a node that joined later reboots and finds no quorum
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, joins-later: [node3]}
timeline:
  - {at: 3s, join: node3}
  - {at: 10s, shut-down: {machine: node3, for: 10s}, as: s}
  - {at: 15s, fault: {machine: [node1, node2], crash: true}}
end: {at: 330s}
expect: [s.outcome == failed]
