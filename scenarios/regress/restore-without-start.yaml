# The restore only destroyed the instance, so the cluster booted the VM again.
name: a clustered VM is restored with start false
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
    memory: 1MiB
    disks: [{size: 2MiB, place: office/Volume1}]
    guest: {ledgers: [{records: 64, batch: 1, every: 500ms}]}
timeline:
  - {at: 2s, backup: {volume: office/Volume1}, as: nightly}
  - {when: nightly.end, delay: 1s, restore: {vm: db, from: nightly, start: false}, as: back}
end: {at: 30s}
expect:
  - back.outcome == succeeded and db.state == powered-down
