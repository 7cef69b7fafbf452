# For `orrery fuzz`: a patch meets VMs that cannot move, each for another reason.
name: a patch night with unmovable VMs
hard-guests: true
ranges:
  unmovable: [shut-down, block]
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  gpu: {cluster: office, node: node1, memory: 128KiB, migration: none, failover: {boot-time: 1s}}
  pinned: {cluster: office, node: node2, memory: 128KiB, failover: {possible-owners: [node2], priority: no-auto-start}}
  lone: {node: node1, memory: 128KiB}
  web: {cluster: office, node: node1, memory: 128KiB, nics: [lan]}
timeline:
  - {at: 2s, patch: {cluster: office, reboot: 1s, rejoin: 20s, wait: 10s, unmovable: $unmovable}, outcome: any} # it fails with `block`
end: {at: 12s}
expect: [office.quorum, gpu.state != paused]
