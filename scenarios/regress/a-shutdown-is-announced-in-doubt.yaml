# The leases end before each commit is answered. The nodes have to see that their announcements are in, for db waits for
# their VMs.
name: a shutdown is announced in doubt
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
  spare: 100Mbit/s
nodes:
  node1..node4: {memory: 16MiB, nics: [lan, spare]}
clusters:
  office: {nodes: node*, no-vote: node4, quorum: static, heartbeat: {threshold: 3}}
vms:
  db: {cluster: office, node: node1, memory: 128KiB}
  web1..web2:
    cluster: office
    node: node2..node3
    memory: 128KiB
    failover: {start-after: db, anti-affinity: web}
accept: [added-faults]
timeline:
- {at: 5s, drain: {node: node1}, as: out}
- {at: 6s, return: out}
- {at: 8s, shut-down: {machine: office, for: 1s}}
- {at: 7s, fault: {link: "*/lan", delay: 500ms, direction: to, for: 10s}, as: fuzz3}
- {at: 2s, fault: {link: "*/spare", delay: 2s, for: 8s}, as: fuzz6}
- {at: 10s, fault: {link: "*/spare", delay: 10s, for: 600ms}, as: fuzz4}
end: {at: 80s}
expect:
- shut-down1.outcome == succeeded
