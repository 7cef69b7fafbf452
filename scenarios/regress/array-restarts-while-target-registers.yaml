# The array restarts while node2 registers its key for db2. That attempt was given up, but the one for db1 got the LUN.
# So db2 could neither go on nor go back, and lost its memory.
name: array restarts while target registers
networks:
  lan: {rate: 1Gbit/s, delay: 2ms}
sans:
  array:
    portals: [lan]
    disks: [1GiB]
    luns:
      one: {size: 64MiB, mount-time: 1s, unmount-time: 1s}
      two: {size: 64MiB, mount-time: 1s, unmount-time: 1s}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  db1..db2:
    cluster: office
    node: node1
    memory: 256KiB
    disks: [{size: 2MiB, place: array/one}]
  web: {cluster: office, node: node1, memory: 256KiB, disks: [{size: 2MiB, place: array/two}]}
timeline:
- {at: 1s, move-vm: db1}
- {call: {machine: "array/controller1", name: rt_store_put, in: "put", task: "iSCSI worker", object: "scsi/*"}, nth: 3, fault: {machine: array/controller1, crash: true, for: 1s}}
end: {at: 10s}
