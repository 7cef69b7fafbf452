# The oracle 'one-view' expected a whole cluster while an administrator had unbound the only NIC.
name: a node is cut off by a binding
networks:
  lan: {rate: 1Gbit/s, delay: 5us}
nodes:
  node2: {memory: 256MiB, nics: [lan]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: share, quorum: static, heartbeat: 1s}
accept: [added-faults]
timeline:
- {at: 1s, unbind: {link: node2/lan, use: host}, as: fuzz3}
- {when: fuzz3.end, delay: 20s, bind: {link: node2/lan, use: host}, as: fuzz3-undo, outcome: any}
end: {at: 20s}
