# The evicted node2 still leads, and node1 is slow. The witness must not get an entry that node1 lacks, or it would refuse node1 for ever.
name: witness knows no more than the last node
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: share}
timeline:
- {at: 200ms, fault: {machine: node1, store-latency: 2s, for: 30s}}
- {at: 200ms, evict: node2, as: eviction}
- {when: eviction.end, join: node2}
- {at: 300ms, fault: {machine: node1, crash: true, for: 60ms}}
end: {at: 50s}
