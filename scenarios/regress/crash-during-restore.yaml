# The cluster must not boot the VM on half of its disks.
name: the node of a clustered VM crashes during its restore
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [{size: 1GiB, model: flash}], luns: {one: 256MiB}}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/one}}
vms:
  db:
    cluster: office
    node: node1
    memory: 1MiB
    disks: [{size: 2MiB, place: office/Volume1}]
    guest: {ledgers: [{records: 64, batch: 1, every: 500ms}]}
timeline:
  - {at: 2s, backup: {volume: office/Volume1}, as: nightly}
  - {when: nightly.end, delay: 1s, restore: {vm: db, from: nightly}, as: back, outcome: failed}
  - {when: back.start, delay: 8ms, fault: {machine: node1, crash: true, for: 2s}}
end: {at: 60s}
expect:
  - db.state == powered-down
