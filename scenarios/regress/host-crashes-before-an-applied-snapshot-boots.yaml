# The VM had no instance when its host lost power, so the checkup saw no reason why it was off and did not start it.
name: a host crashes between applying a snapshot and booting its VM
networks: {lan: 1Gbit/s}
nodes: {node1: {memory: 16MiB, nics: [lan], disks: [1GiB]}}
vms:
  db: {node: node1, memory: 256KiB, disks: [{size: 1MiB, as: vhd}]}
timeline:
  - {at: 1s, snapshot: {vm: db, memory: false}}
  - {at: 3s, apply-snapshot: db, as: back}
  - call: {machine: node1, name: rt_vm_create, after: snapshot.step boot}
    nth: 1
    fault: {machine: node1, crash: true, for: 1s}
  - {at: 10s, checkup: {}, as: look}
end: {when: look.end, at-most: 30min}
expect: [back.outcome == succeeded, db.state == running]
