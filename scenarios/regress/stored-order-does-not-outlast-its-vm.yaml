# A host cannot remove an ended order from its store, and the VM moves away. After a reboot the host must leave the VM's
# folder alone.
name: stored order does not outlast its vm
networks: {storage: 1Gbit/s}
file-servers:
  filer:
    portals: [storage]
    controllers: 1
    disks: [1GiB]
    shares: {vms: {size: 256MiB, protocol: nfs}}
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
- {at: 1.2s, snapshot: db, as: fuzz2}
- {when: fuzz2.end, snapshot: {vm: db, memory: false}, as: fuzz2-undo}
- {when: fuzz2-undo.end, delete-snapshot: {vm: db, all: true}, as: fuzz2-undo-undo}
- {at: 1s, move-storage: {vm: db, to: filer/vms, as: vhd, rate: 1000Mbit/s}, as: fuzz3, outcome: refused}
- {call: {machine: "node3", name: rt_store_remove, in: "job_remove_stored", task: "order", object: "order/*"}, fault: {machine: node3, call-fails: true, for: 1s}, as: fuzz4}
- {at: 3s, fault: {machine: node3, reboot: true, for: 1ms}, as: fuzz5}
- {when: fuzz5.end, power: {machine: db, do: power-on}, as: fuzz5-undo}
end: {at: 5s}
