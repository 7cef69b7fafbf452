# node1 is a member in quarantine and has lost its vote, so the crash of node2 ends the quorum. The checkup
# counted three votes, and demanded a quorum.
networks: {lan: {rate: 1Gbit/s, delay: 1ms}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, heartbeat: {threshold: 3}, version: 2016, isolation: 5s}
vms:
  alone: {node: node3, memory: 128KiB}
timeline:
- {at: 1s, fault: {link: node1/lan, delay: 2s, for: 20s}}
- {at: 1s, checkup: {}, as: first}
- {when: first.end, fault: {machine: node2, crash: true}, as: crash}
- {when: crash.start, checkup: {unharmed: true}, as: second}
end: {at: 2000s}
expect: [not office.quorum, second.outcome == succeeded]
