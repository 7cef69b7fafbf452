# For `orrery fuzz`: a cluster drains a node by post-copy. Its VMs have dynamic memory, and disks on a shared volume.
name: post-copy in a cluster
hard-guests: true
networks: {lan: 1Gbit/s, storage: 1Gbit/s, migration: 30Mbit/s}
policy: {post-copy-after: 100ms, recovery-limit: 30s}
sans:
  array:
    portals: [storage]
    disks: [{size: 10GiB, model: flash}]
    luns: {vms: 1GiB}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage, migration], tcp: {send-buffer: 128KiB}}
clusters:
  office: {nodes: node*, migration-networks: [migration], volumes: {Volume1: {lun: array/vms, size: 512MiB}}}
vms:
  db1..db2:
    cluster: office
    node: node1
    memory: 4MiB
    dynamic-memory: {minimum: 1MiB, maximum: 8MiB, buffer: 100%}
    disks: [{size: 16MiB, place: office/Volume1, as: vhd}]
    guest:
      demand: {size: 2MiB, phases: [{every: 6s, for: 3s, size: 3MiB}]}
      balloon: {after: 2s, rate: 4MiB/s}
      writers: [{pages: 4MiB, touch: 100/s}]
      io: [{writes: 50%, rate: 2/s, span: 64KiB, flush-every: 4}]
timeline:
  - {at: 8s, drain: {node: node1}, as: empty, outcome: succeeded}
  - {at: 14s, return: empty, outcome: succeeded}
end: {at: 22s}
expect:
  - office.quorum
  - each(db*.state == running)
