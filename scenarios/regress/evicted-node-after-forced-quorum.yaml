# Nobody waits for it to rejoin.
name: an evicted node reboots after a forced quorum
networks: {lan: 1Gbit/s}
nodes:
  node1..node4: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
timeline:
  - {at: 3s, evict: node4}
  - {at: 20s, fault: {machine: [node2, node3], crash: true}}
  - {at: 40s, force-quorum: node1}
  - {at: 100s, shut-down: {machine: node4, for: 5s}, as: s}
end: {at: 450s}
expect: [s.outcome == succeeded]
