# The order is not stored, although the fault is over at its commit point. Its result is awaited for 5 min.
name: store recovers as its call times out
networks:
  far: {rate: 1Gbit/s, delay: 5ms}
sans:
  array:
    portals: [far]
    paths: round-robin
    path-timeout: 2s
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true, keeps: subset}]
    luns: {one: {size: 64MiB, shared: true}}
    digests: true
nodes:
  node1: {memory: 16MiB, nics: [far]}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 2068KiB, bus: scsi, place: array/one, used: 68KiB, as: vhd}]
accept: [added-faults]
timeline:
- {at: 1s, snapshot: {vm: db, memory: true}, as: fuzz2, outcome: any}
- {when: fuzz2.end, delete-snapshot: db, as: fuzz2-undo, outcome: any}
- {call: {machine: "node1", name: rt_store_put, in: "job_store", task: "order", object: "order/*", after: "snapshot.step save memory"}, fault: {machine: node1, call-hangs: true, for: 1s}, as: fuzz4}
- {call: {machine: "node1", name: rt_write, in: "write_out", task: "order", object: "port 3260", after: "snapshot.step name"}, fault: {machine: node1, crash: true, for: 1s}, as: fuzz5}
end: {at: 200s}
