# An administrator keeps the cluster from forming. An order for it may then wait until it times out.
name: order waits for a prevented quorum
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 32MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: dynamic, without-quorum: turn-off}
accept: [added-faults]
timeline:
- {at: 5s, fault: {machine: node*, crash: true, for: 5s}}
- {at: 6s, prevent-quorum: node1}
- {at: 1s, drain: {node: node1}, as: fuzz5}
- {when: fuzz5.end, delay: 5s, return: fuzz5, as: fuzz5-undo, outcome: any}
end: {at: 100s}
expect:
- not office.quorum
