# The leader reaches the witness promptly, and so stays. The lease of its partner lapsed from a round trip of 2 s on.
name: a lease pays a long round trip once
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans: {array: {portals: [san], disks: [1GiB], luns: {vote: 512MiB}}}
nodes: {node1..node2: {memory: 16MiB, nics: [lan, san]}}
clusters: {pair: {nodes: node*, witness: array/vote, without-quorum: turn-off, version: none}}
vms: {b: {cluster: pair, node: node2, memory: 128KiB, failover: {boot-time: 0s}}}
timeline:
  - {at: 10s, fault: {link: node1/lan, delay: 2800ms, direction: to}}
  - {at: 40s, fault: {link: node2/lan, down: true}}
end: {at: 70s}
expect:
  - b.away < 15s
  - b.node == node1
  - reaches: a lease is counted from the reply of a distant member
