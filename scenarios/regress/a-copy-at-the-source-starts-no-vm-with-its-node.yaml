# The VM is switched off on node3 while node1 still holds the copy that it has given away. It must not start with node3.
name: a copy at the source starts no vm with its node
networks: {storage: 1Gbit/s}
file-servers:
  filer: {portals: [storage], controllers: 1, disks: [1GiB], shares: {vms: {size: 256MiB}}}
nodes:
  node1..node3: {memory: 16MiB, nics: [storage]}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 2MiB, place: filer/vms}]
accept: [added-faults]
timeline:
- {at: 1s, quick-migrate: {vm: db, to: node2}, as: first}
- {when: first.end, live-migrate: {vm: db, to: node3}, as: second}
- {when: second.end, delay: 1s, quick-migrate: {vm: db, to: node1}}
- {at: 4.5s, quick-migrate: {vm: db, to: node3}, as: fuzz1, outcome: failed}
- {at: 6s, power: {machine: db, do: power-off}, as: fuzz2, outcome: failed}
- {when: fuzz2.end, delay: 1s, power: {machine: db, do: power-on}, as: fuzz2-undo}
- {at: 6s, power: {machine: node3, do: power-off}, as: fuzz3}
- {when: fuzz3.end, power: {machine: node3, do: power-on}, as: fuzz3-undo}
- {call: {machine: node3, name: rt_vm_resume, in: vms_run, task: migration-visitor, after: migration.handover owned}, nth: 2, fault: {machine: node3, crash: true, for: 1s}, as: fuzz4}
end: {at: 10s}
