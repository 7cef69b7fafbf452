# A command whose reply was lost waits for 30 s, so the VM's stop is still the fault's doing.
name: lost reply holds a probe of the LUN
networks:
  storage1: {rate: 1Gbit/s, delay: 10ms}
sans:
  array:
    portals: [storage1]
    controllers: 2
    path-timeout: 20s
    keeps-reservations: true
    disks: [1GiB]
    luns: {vms: 64MiB, own: 64MiB, plain: {size: 64MiB, shared: true}, quorum: 512MiB}
nodes:
  node1: {memory: 64MiB, nics: [storage1]}
clusters:
  office: {nodes: node*, witness: none}
vms:
  db1: {cluster: office, memory: 256KiB, disks: [{size: 1MiB, place: array/plain}]}
accept: [added-faults]
timeline:
- {at: 6s, fault: {machine: array, fail-over: true, for: 1ms}}
- {at: 1s, fault: {lun: array/plain, lost-replies: 50%, for: 40s}, as: fuzz3}
end: {at: 100s}
