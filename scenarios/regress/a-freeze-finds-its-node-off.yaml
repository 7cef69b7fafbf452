# The first freeze does nothing, so it must not make the second one last until its own end.
name: a freeze finds its node off
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  node1..node3: {memory: 4MiB, nics: [lan]}
clusters:
  office: {nodes: node*, isolation: 0s}
vms:
  db: {cluster: office, node: node1, memory: 1536KiB}
  test1..test2: {cluster: office, node: node2..node3, memory: 1536KiB}
accept: [added-faults]
timeline:
- {at: 6s, fault: {machine: node1, crash: true, for: 9s}}
- {at: 10s, fault: {machine: node1, freeze: true, for: 50s}, as: fuzz3}
- {at: 50s, fault: {machine: node1, freeze: true, for: 1ms}, as: fuzz4}
end: {at: 100s}
expect: [db.state == running]
