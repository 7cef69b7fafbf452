# The source is lost, and the memory of the prepared copy has been promised to another VM. The target gets the VM all
# the same.
name: prepared copy holds promised memory
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  node1..node3: {memory: 4MiB, nics: [lan]}
clusters:
  office: {nodes: node*, isolation: 0s, quorum: dynamic}
vms:
  db: {cluster: office, node: node1, memory: 1536KiB, state-file: always}
  web: {cluster: office, node: node2, memory: 128KiB, state-file: always}
  test1..test2:
    cluster: office
    node: node2..node3
    memory: 1536KiB
    failover: {priority: low}
    state-file: always
  bystander: {cluster: "office", memory: 128KiB}
policy: qemu
accept: [added-faults]
timeline:
- {at: 1s, power: {machine: test2, do: power-off}, as: fuzz1}
- {when: fuzz1.start, delay: 50ms, power: {machine: test2, do: power-on}, as: fuzz1-undo}
- {at: 1020ms, drain: {node: node2}, as: fuzz2, outcome: failed}
- {when: fuzz2.end, return: fuzz2, as: fuzz2-undo}
- {at: 1.1s, fault: {machine: node2, service-crash: true, for: 1s}, as: fuzz3}
- {at: 2s, fault: {machine: node2, reboot: true, for: 1ms}, as: fuzz4}
end: {at: 50s}
