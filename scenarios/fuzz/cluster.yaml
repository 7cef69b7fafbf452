# For `orrery fuzz`: membership, failover and migration, without storage.
name: a cluster of 2 to 16 nodes
hard-guests: true
ranges:
  count: [4, 2, 3, 5, 6, 9, 16]
  witness: [share, none]
  quorum: [static, dynamic]
  heartbeat: [1s, 500ms, 2s]
  memory: [256MiB, 8MiB]
  delay: [5us, 1ms, 20ms]
networks: {lan: {rate: 1Gbit/s, delay: $delay}}
nodes:
  node1..node$count: {memory: $memory, nics: [lan]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: $witness, quorum: $quorum, heartbeat: $heartbeat}
vms:
  web1..web3: {cluster: office, memory: 1MiB}
timeline:
  - {at: 10s, live-migrate: {vm: web1, to: node$count}, as: move, outcome: succeeded}
end: {at: 20s}
expect:
  - office.quorum
  - each(web*.state == running)
