# The first path to a LUN is refused, logs in at its second try, and waits for an answer. Meanwhile the
# other path fails. The opener took the first one's lack of an error for a result, and never waited again.
name: a disk is opened while its first path tries again
networks: {san: 1Gbit/s}
sans:
  array: {portals: [san], controllers: 2, path-timeout: 2s, disks: [1GiB], luns: {vms: 256MiB}}
nodes:
  node1: {memory: 16MiB, nics: [san]}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 2MiB, place: array/vms}]
    guest: {ledgers: [{records: 64, every: 3s}]}
timeline:
  - {at: 400ms, fault: {machine: node1, crash: true, for: 1s}}
  - {at: 500ms, fault: {lun: array/vms, lost-replies: 100%, for: 22s}}
  - {at: 600ms, fault: {connection: {from: node1, to: array/controller1, port: 3260}, tcp-refuse: true, for: 4s}}
end: {at: 100s}
