# A node's report of little free memory times out, and lands after the memory is back. The node never
# corrected it, so the cluster gave it no more VMs.
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  node1..node4: {memory: 6MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: dynamic}
vms:
  db: {cluster: office, node: node1, memory: 1MiB}
  web1..web2: {cluster: office, node: node1..node2, memory: 256KiB}
  test: {cluster: office, node: node2, memory: 1MiB}
seed: 457833
accept: [added-faults]
timeline:
- {at: 2s, drain: {node: node1, parallel: 1}, as: out}
- {at: 4s, return: {drain: out}}
- {at: 6s, shut-down: {machine: node2, for: 2s, vms: wait}}
- {when: return1-web1.step == resume, fault: {machine: node3, store-errors: 20%, for: 5s}, as: fuzz1}
- {when: return1-web1.step == resume, fault: {machine: node3, memory-pressure: 90%, for: 1s}, as: fuzz4}
- {when: return1-web1.step == resume, fault: {link: node3/lan, loss: 30%, for: 2s}, as: fuzz5}
- {at: 5s, checkup: {}, as: last-look1}
end: {at: 100s}
expect: [last-look1.outcome == succeeded]
