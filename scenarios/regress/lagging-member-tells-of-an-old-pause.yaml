# node1 tells of its drain after node3 has told of the return.
name: lagging member tells of an old pause
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  node1..node3: {memory: 3MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: static}
vms:
  web1..web2: {cluster: office, node: node1..node2, memory: 256KiB}
  bystander: {cluster: "office", memory: 128KiB}
thresholds: {batch-transactions: 1}
accept: [added-faults]
timeline:
- {at: 2s, drain: {node: node1, parallel: 1}, as: out}
- {at: 4s, return: {drain: out}}
- {at: 1.6s, fault: {machine: node1, freeze: true, for: 100s}, as: fuzz2}
- {at: 1.6s, fault: {machine: node2, crash: true, for: 100s}, as: fuzz4}
end: {at: 200s}
expect:
- not node1.paused
