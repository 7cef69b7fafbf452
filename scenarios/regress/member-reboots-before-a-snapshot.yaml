# The node still counted as frozen, but had forgotten to hold its writes. One of them was under way at
# the snapshot, and the oracle "backup" found it in the copy.
name: a member reboots while a backup waits for another
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage]}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [1GiB], luns: {vms: 64MiB}}
clusters:
  office: {nodes: node*, heartbeat: {threshold: 30}, volumes: {Volume1: {lun: array/vms, coordinator: node1, backup-redirects: false}}}
vms:
  db:
    cluster: office
    node: node2
    memory: 128KiB
    disks: [{size: 4MiB, place: office/Volume1}]
    guest: {io: [{depth: 4, writes: 100%, rate: 50/s, span: 64KiB}]}
timeline:
  - {at: 2900ms, fault: {machine: node3, freeze: true, for: 2420ms}}
  - {at: 3s, backup: {volume: office/Volume1, snapshot-time: 1ms, rate: 10Mbit/s}, as: nightly}
  - {at: 3500ms, fault: {machine: node2, crash: true, for: 100ms}}
  - {at: 3500ms, fault: {link: node2/storage, delay: 50ms}}
end: {at: 12s}
expect: [nightly.outcome == succeeded, db.io.failed == 0]
