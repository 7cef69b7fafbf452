# One storage switch restarts, and the other fails a second later. Sixteen paths rejoin one LUN at
# once; they used to spoil each other's registrations, and the VMs stalled for 20 s.
name: sixteen nodes rejoin one LUN within the path time-out
networks: {lan: 1Gbit/s, storage1: 1Gbit/s, storage2: 1Gbit/s}
sans:
  array:
    portals: [storage1, storage2]
    path-timeout: 4s
    disks: [{size: 300GiB, model: flash-protected}]
    luns: {vms: {size: 200GiB, shared: true}}
nodes:
  node01..node16: {memory: 1GiB, nics: [lan, storage1, storage2]}
vms:
  vm01..vm16:
    node: node01..node16
    memory: 16MiB
    disks: [{size: 1GiB, place: array/vms}]
    guest: {io: [{depth: 1, writes: 50%, rate: 10/s, span: 64MiB}]}
timeline:
  - {at: 5s, fault: {switch: storage1, crash: true, for: 10s}, as: restart}
  - {when: restart.end, delay: 1s, fault: {switch: storage2, crash: true}}
end: {at: 45s}
expect:
  - each(vm*.io.failed == 0)
  - each(vm*.io.longest-stall < 5s)
