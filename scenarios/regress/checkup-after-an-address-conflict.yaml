# False ARP entries outlast an address conflict. The checkup took the cluster for whole meanwhile, and
# so the second network for one that it could spare.
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
  spare: 100Mbit/s
nodes:
  node1..node4: {memory: 16MiB, nics: [lan, spare]}
clients:
  dc: {nics: [lan]}
clusters:
  office: {nodes: node*, no-vote: node4, quorum: static}
vms:
  db: {cluster: office, node: node1, memory: 128KiB}
  web1..web2: {cluster: office, node: node2..node3, memory: 128KiB}
accept: [added-faults]
timeline:
- {at: 5s, drain: {node: node1}, as: out}
- {at: 6s, return: out}
- {when: return1-db.step == stop-copy, fault: {machine: dc, claims: node3, for: 1s}, as: fuzz8}
- {at: 5s, checkup: {}, as: last-look1}
- {when: last-look1.end, fault: {link: "node1/spare", down: true}, as: last-step1}
- {when: last-step1.start, checkup: {unharmed: true}, as: last-look2}
end: {at: 3min}
expect: [last-look2.outcome == succeeded, web2.restarts == 0]
