# The former owner of a LUN has writes in its queue when the array restarts without its reservations.
name: fenced owner meets an array that forgot
networks:
  storage1: {rate: 1Gbit/s, delay: 10ms}
sans:
  array:
    portals: [storage1]
    controllers: 2
    path-timeout: 20s
    keeps-reservations: false
    disks: [1GiB]
    luns: {vms: 64MiB, own: 64MiB, plain: {size: 64MiB, shared: true}, quorum: 512MiB}
nodes:
  node1..node3: {memory: 64MiB, nics: [storage1]}
clusters:
  office: {nodes: node*, heartbeat: {threshold: 3}, witness: none}
vms:
  db:
    node: node2
    cluster: office
    memory: 256KiB
    disks: [{size: 1MiB, place: array/own}]
    guest: {io: [{writes: 80%, rate: 4/s, depth: 4, span: 64KiB}]}
seed: 134580
accept: [added-faults]
timeline:
- {at: 6s, fault: {machine: array, fail-over: true, for: 1ms}}
- {at: 9s, fault: {machine: node3, claims: node2, for: 40ms}, as: fuzz3}
- {at: 21s, fault: {machine: array, crash: true, for: 8s}, as: fuzz6}
end: {at: 50s}
