# A restart that could not reserve memory left the guest with its writes held back for good.
name: failed restart lets the guest write
networks:
  far: {rate: 1Gbit/s, delay: 5ms}
sans:
  array:
    portals: [far]
    paths: round-robin
    path-timeout: 2s
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true, keeps: none, throughput: 40Mbit/s}]
    luns: {one: {size: 64MiB, shared: true}}
    digests: true
nodes:
  node1: {memory: 16MiB, nics: [far]}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 2MiB, place: array/one, as: part}]
accept: [added-faults]
timeline:
- {at: 1s, restart: {vm: db}, as: fuzz2, outcome: failed}
- {call: {machine: "node1", name: rt_vm_memory_reserve, in: "flush_guest", task: "vm-order"}, fault: {machine: node1, call-fails: true, for: 1s}, as: fuzz3}
end: {at: 200s}
