# node1 boots first and gets the return, but will never have quorum.
name: order reaches an evicted node first
networks: {lan: 100Mbit/s}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
accept: [added-faults]
timeline:
- {at: 80s, drain: {node: node1, storage: local}, as: fuzz2, outcome: failed}
- {when: fuzz2.end, return: fuzz2, as: fuzz2-undo}
- {at: 73s, evict: node1, as: fuzz3}
- {when: fuzz3.end, delay: 300ms, join: node1, as: fuzz3-undo, outcome: refused}
- {at: 77.6s, shut-down: {machine: office, for: 80ms}, as: fuzz4}
- {at: 77.9s, shut-down: {machine: office, for: 30s}, as: fuzz5}
end: {at: 160s}
