# migration: empty.duration
# bytes: lan.bytes
# downtime: vm1.downtime vm4.downtime
extends: base.yaml
networks: {lan: 10Gbit/s}
nodes:
  node3: {memory: 16GiB, nics: [lan]}
vms:
  vm1..vm4: {node: node1, memory: 512MiB, nics: [lan], guest: {load: 10%, dirty: 20MB/s}}
timeline:
  - {at: 1s, drain: node1, as: empty}
