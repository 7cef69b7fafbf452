# The leader does not learn that its step past the evicted node was committed. The report still has to name that node.
name: a patch tells of a node that it left out in doubt
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: share, quorum: static}
accept: [added-faults]
timeline:
- {at: 2s, patch: {cluster: office, reboot: 1s, rejoin: 20s, wait: 10s, max-failed: 0}}
- {at: 100ms, evict: node1, as: fuzz4}
- {when: fuzz4.end, delay: 90ms, join: node1, as: fuzz4-undo}
- {at: 900ms, fault: {machine: node1, crash: true, for: 4ms}, as: fuzz5}
- {at: 1s, fault: {link: node2/lan, delay: 1s, for: 5s}, as: fuzz1}
- {at: 1s, fault: {machine: node2, freeze: true, for: 400ms}, as: fuzz6}
end: {at: 10s}
