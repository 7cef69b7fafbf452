# The evicted node2 leads, proposes to give up its vote, and loses its majority before the slow node1 has caught up. The
# witness refuses node1, whose log is older, so only node2 can be elected.
name: evicted leader stands until its vote is gone
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: share, quorum: dynamic, without-quorum: turn-off}
thresholds: {log-message: 1KiB}
timeline:
- {at: 200ms, fault: {machine: node1, store-latency: 2s, for: 30s}}
- {at: 200ms, evict: node2, as: eviction}
- {at: 300ms, fault: {machine: node1, crash: true, for: 60ms}}
end: {at: 50s}
expect:
- office.quorum and eviction.outcome == succeeded
