# The array restarts again between REGISTER and RESERVE. Nobody else wants the LUN, so its owner keeps it.
name: array forgets a key that is being registered
networks:
  lan: {rate: 1Gbit/s, delay: 10ms}
  s1: {rate: 1Gbit/s, delay: 10ms}
  s2: {rate: 1Gbit/s, delay: 10ms}
sans:
  array:
    portals: [s1]
    controllers: 1
    keeps-reservations: false
    disks: [1GiB]
    luns: {vms: 64MiB, own: 64MiB, plain: {size: 64MiB, shared: true}, quorum: 512MiB}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan,s1]}
clusters:
  office: {nodes: node*, witness: none}
vms:
  db:
    cluster: office
    node: node1
    memory: 256KiB
    disks: [{size: 1MiB, place: array/own}]
    guest: {io: [{writes: 80%, rate: 10/s, depth: 4, span: 64KiB}]}
timeline:
- {at: 10s, fault: {machine: array, crash: true, for: 2s}}
- {at: 13840ms, fault: {machine: array, crash: true, for: 2s}}
end: {at: 70s}
