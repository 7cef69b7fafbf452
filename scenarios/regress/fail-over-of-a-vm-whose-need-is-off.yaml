# web2 cannot start on its next node while db is off. The order waited ten minutes for that, and did not say why.
name: fail over of a VM whose need is off
networks: {spare: 100Mbit/s}
nodes:
  node1..node4: {memory: 16MiB, nics: [spare]}
clusters:
  office: {nodes: node*, no-vote: node4, quorum: static, without-quorum: turn-off}
vms:
  db: {cluster: office, node: node1, memory: 128KiB}
  web1..web2:
    cluster: office
    node: node2..node3
    memory: 128KiB
    failover: {start-after: db, anti-affinity: web}
accept: [added-faults]
timeline:
- {at: 1s, power: {machine: db, do: power-off}}
- {at: 1s, fail-over: {vm: web2, to: node1}, as: fuzz6}
end: {at: 50s}
expect: [fuzz6.outcome == failed]
