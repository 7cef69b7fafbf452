# The oracle one-view did not wait for the frames that a fault had delayed.
name: a cluster of 2 to 16 nodes
networks:
  lan: {rate: 1Gbit/s, delay: 5us}
nodes:
  node5: {memory: 256MiB, nics: [lan]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: share, quorum: static, heartbeat: 500ms}
accept: [added-faults]
timeline:
- {at: 1s, fault: {link: node5/*, delay: 10s, for: 8s}, as: fuzz1}
- {at: 18s, fault: {machine: node5, crash: true, for: 1s}, as: fuzz3}
end: {at: 20s}
