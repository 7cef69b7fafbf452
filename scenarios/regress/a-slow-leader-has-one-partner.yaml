# One of two nodes could not replace a slow leader, and lost its lease.
name: a slow leader has one partner
vary:
  witness: {share: files, disk: array/vote}
  late:
    inbound: {link: node1/lan, delay: 2100ms, direction: to, for: 30s}
    both-ways: {link: node1/lan, delay: 1400ms, for: 30s}
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vote: 512MiB}}}
nodes: {node1..node2: {memory: 16MiB, nics: [lan]}}
clients: {files: {nics: [lan]}}
clusters: {pair: {nodes: node*, witness: $witness, without-quorum: turn-off}}
vms: {b: {cluster: pair, node: node2, memory: 128KiB}}
timeline: [{at: 10s, fault: $late}]
end: {at: 50s}
expect:
  - b.away == 0s
  - reaches: a follower replaces a slow leader with the help of the witness
