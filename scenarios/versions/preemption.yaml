# yaml-language-server: $schema=../../docs/orrery.schema.json
# From 2012 on a VM gives way to one of higher priority.
name: a failed node's VM fits nowhere
vary:
  - {version: 2008-r2, running: test}
  - {version: 2012, running: db}
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: share, version: $version}
vms:
  test: {cluster: office, node: node1, memory: 600MiB, failover: {priority: low}}
  db: {cluster: office, node: node2, memory: 600MiB}
timeline:
  - {at: 5s, fault: {machine: node2, crash: true}}
end: {at: 30s}
expect:
  - ${running}.state == running and ${running}.node == node1
accept: [still-down/db, still-down/test]
