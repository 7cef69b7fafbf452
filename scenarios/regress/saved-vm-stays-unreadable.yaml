# A source that has rebooted may give up a saved VM while the array cannot read it. The VM is then
# lost with its host.
name: saved vm stays unreadable
networks: {storage2: 1Gbit/s}
sans:
  array:
    portals: [storage2]
    controllers: 2
    paths: least-queue
    digests: true
    path-timeout: 4s
    disks: [{size: 10GiB, model: sas-7200}]
    luns: {own: {size: 1GiB, mount-time: 3s, unmount-time: 3s}}
nodes:
  node1..node2: {memory: 256MiB, nics: [storage2]}
vms:
  db: {node: node1, memory: 1MiB, disks: [{size: 16MiB, place: array/own}]}
timeline:
- {at: 1s, drain: {node: node1, method: quick}, as: step1, outcome: failed}
- {when: step1.end, return: step1, as: step1-undo}
- {at: 1s, fault: {disk: array/disk1, read-errors: 100%, for: 50s}, as: step3}
- {at: 2s, fault: {machine: node1, crash: true, for: 1s}, as: step4}
end: {at: 200s}
accept: [still-down/db]
