# node1 leads and is still heard, but so late that its leases are used up when they arrive. The others replace it before theirs end.
name: slow leader is replaced
vary: {direction: [to, from, both]}
networks:
  lan: {rate: 1Gbit/s, delay: 5ms}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, witness: none, isolation: 0s, without-quorum: turn-off}
vms:
  web: {cluster: office, node: node2, memory: 128KiB}
timeline:
- {at: 1s, fault: {link: node1/lan, delay: 2s, direction: $direction, for: 10s}}
end: {at: 15s}
