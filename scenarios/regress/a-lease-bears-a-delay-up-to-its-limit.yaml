# The limits of "A slow network" in docs/guides/cluster/quorum.md. The leader reaches the witness promptly.
name: a lease bears a delay up to its limit
vary:
  - {delay: 3900ms, direction: to, threshold: 5}
  - {delay: 1950ms, direction: from, threshold: 5}
  - {delay: 1300ms, direction: both, threshold: 5}
  - {delay: 2900ms, direction: both, threshold: 10}
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans: {array: {portals: [san], disks: [1GiB], luns: {vote: 512MiB}}}
nodes: {node1..node2: {memory: 16MiB, nics: [lan, san]}}
clusters: {pair: {nodes: node*, witness: array/vote, heartbeat: {threshold: $threshold}}}
vms: {b: {cluster: pair, node: node2, memory: 128KiB}}
timeline: [{at: 10800ms, fault: {link: node1/lan, delay: $delay, direction: $direction, for: 30s}}]
end: {at: 50s}
expect: [b.away == 0s]
