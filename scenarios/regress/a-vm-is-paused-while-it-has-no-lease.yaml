# The lease comes back, and the VM stays paused as its administrator wants. The oracle `recovery` must not object.
name: a vm is paused while it has no lease
networks: {lan: 100Mbit/s}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, failover: {reboot-wait: 5s}}
vms:
  db: {cluster: office, node: node2, memory: 128KiB}
accept: [added-faults]
timeline:
- {at: 3s, shut-down: {machine: node2, for: 70s, vms: wait}}
- {at: 40s, fault: {machine: node3, freeze: true, for: 10s}, as: fuzz6}
- {at: 50s, power: {machine: db, do: pause}, as: fuzz7}
- {when: fuzz7.end, delay: 50s, power: {machine: db, do: resume}, as: fuzz7-undo}
end: {at: 100s}
