# The power-off goes to a node that is being evicted, and is given again to another member just after the power-on. The
# later order must win.
name: an earlier power order arrives last
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  node1..node3: {memory: 4MiB, nics: [lan]}
clusters:
  office: {nodes: node*, heartbeat: {threshold: 3}, isolation: 0s}
vms:
  db: {cluster: office, node: node1, memory: 1536KiB, failover: {priority: high, boot-time: 1s}}
  web:
    cluster: office
    node: node2
    memory: 128KiB
    failover: {start-after: db, threshold: 1, retry-after: 3s}
accept: [added-faults]
timeline:
- {at: 5s, power: {machine: web, do: power-off}, as: fuzz4}
- {when: fuzz4.start, delay: 50ms, power: {machine: web, do: power-on}, as: fuzz4-undo}
- {at: 5s, evict: node2, as: fuzz6}
- {when: fuzz6.end, join: node2, as: fuzz6-undo}
end: {at: 100s}
expect:
- web.state == running
