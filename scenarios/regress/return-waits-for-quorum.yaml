# The return gave up after two minutes without a word, and the node stayed paused.
name: a return is ordered while the cluster has no quorum for minutes
networks: {lan: 1Gbit/s}
nodes:
  n1..n3: {memory: 32MiB, nics: [lan]}
clusters:
  c: {nodes: n*}
vms:
  db: {cluster: c, node: n2, memory: 256KiB}
timeline:
  - {at: 2s, drain: n1, as: empty}
  - {at: 5s, fault: {link: n*/lan, down: true, for: 200s}}
  - {at: 20s, return: empty, as: home}
end: {at: 4min}
expect: [not n1.paused, home.outcome == succeeded]
