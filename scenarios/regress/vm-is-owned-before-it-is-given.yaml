# The target takes both VMs of the LUN on the word for the first. The oracle liveness then waited for the second once more.
name: vm is owned before it is given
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
  bystander: {node: "node1", memory: 128KiB, disks: [{size: 1MiB, place: array/own}]}
accept: [added-faults]
timeline:
- {at: 1s, drain: {node: node1, method: quick}, as: fuzz1}
- {when: fuzz1.end, return: fuzz1, as: fuzz1-undo, outcome: failed}
- {call: {machine: "node1", name: rt_store_put, in: "migration_journal_put", task: "live-migration", object: "migration/*", after: "migration.step disks"}, nth: 2, fault: {machine: node1, call-fails: true, for: 20s}, as: fuzz3}
end: {at: 100s}
