# The restore left the disks incomplete, and the cluster booted the VM on them.
name: the restore of a clustered VM fails halfway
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
  - {when: nightly.end, delay: 1s, restore: {vm: db, from: nightly}, as: back}
  - {when: back.start, delay: 8ms, fault: {disk: array/disk1, write-errors: 100%, for: 200ms}}
end: {at: 30s}
expect:
  - back.outcome == failed and db.state == powered-down
