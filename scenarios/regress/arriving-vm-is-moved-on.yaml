# The order to move web1 reaches node1 when that owns the VM but does not run it yet. It took the VM for one that is off,
# and stopped it.
name: arriving VM is moved on
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: static}
vms:
  web1..web2: {cluster: office, node: node1..node2, memory: 256KiB}
accept: [added-faults]
timeline:
- {at: 2s, drain: {node: node1, parallel: 1}, as: out}
- {at: 4s, return: {drain: out}}
- {when: out-web1.step == resume, move-vm: web1, as: fuzz2}
end: {at: 5s}
