# web1 fits on no node, so it has no owner. The order to move it blamed a lack of quorum.
name: move of a VM without owner
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  node1..node2: {memory: 3MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: static}
vms:
  web1..web2: {cluster: office, node: node1..node2, memory: 256KiB}
timeline:
- {at: 2s, drain: {node: node1, parallel: 1}, as: out}
- {call: {machine: node1, name: rt_wait, in: groups_wait, task: groups-manager}, nth: 8, fault: {machine: node1, crash: true, for: 1s}}
- {at: 50s, move-vm: web1, outcome: failed}
end: {at: 100s}
accept: [still-down/web1, still-down/web2]
