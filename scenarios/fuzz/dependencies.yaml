# For `orrery fuzz`: VMs that need each other and may run only on some nodes, through a restart of their cluster.
name: VMs start and stop in their order
hard-guests: true
ranges:
  quorum: [static, dynamic]
networks: {lan: {rate: 100Mbit/s, delay: 1ms}, spare: 100Mbit/s}
nodes:
  node1..node4: {memory: 16MiB, nics: [lan, spare]}
clients:
  dc: {nics: [lan]}
clusters:
  office:
    nodes: node*
    no-vote: node4
    quorum: $quorum
    heartbeat: {threshold: 3}
    migration-networks: [spare, lan]
    failover: {starts-needed: true, domain-controllers: dc, strict-anti-affinity: true}
vms:
  db: {cluster: office, node: node1, memory: 128KiB, failover: {possible-owners: [node1, node2, node4], boot-time: 1s}}
  web1..web2: {cluster: office, node: node2..node3, memory: 128KiB, failover: {start-after: db, anti-affinity: web}}
timeline:
  - {at: 1s, power: {machine: web1, do: power-off}, outcome: succeeded}
  - {at: 1s, power: {machine: db, do: power-off}, outcome: succeeded}
  - {at: 2500ms, power: {machine: web1, do: power-on}, outcome: succeeded}
  - {at: 5s, drain: {node: node1, to: [node2, node3]}, as: out, outcome: succeeded}
  - {at: 6s, return: out, outcome: succeeded}
  - {at: 8s, shut-down: {machine: office, for: 1s}, outcome: succeeded}
end: {at: 16s}
expect: [office.quorum]
