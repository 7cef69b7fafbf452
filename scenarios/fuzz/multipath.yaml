# For `orrery fuzz`: a cluster that fences sooner than its paths time out, on a distant array whose
# standby controller takes over once.
name: a cluster with several paths to its array
hard-guests: true
ranges:
  place: [array/plain, office/Volume1, array/own]
  delay: [10ms, 5us]
  portals: {one: [storage1], two: [storage1, storage2]}
  aptpl: [true, false]
  witness: [none, array/quorum]
  quarantine: [1, 0]
networks:
  lan: 1Gbit/s
  storage1..storage2: {rate: 1Gbit/s, delay: $delay}
sans:
  array:
    portals: $portals
    controllers: 2
    path-timeout: 20s
    keeps-reservations: $aptpl
    disks: [1GiB]
    luns: {vms: 64MiB, own: 64MiB, plain: {size: 64MiB, shared: true}, quorum: 512MiB}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage1, storage2]}
clusters:
  office:
    nodes: node*
    heartbeat: {threshold: 3}
    quarantine: {threshold: $quarantine, duration: 20s}
    witness: $witness
    volumes: {Volume1: array/vms}
vms:
  db1..db3:
    cluster: office
    memory: 256KiB
    disks: [{size: 1MiB, place: $place}]
    guest: {io: [{writes: 80%, rate: 4/s, depth: 4, span: 64KiB}]}
timeline:
  - {at: 6s, fault: {machine: array, fail-over: true, for: 1ms}}
end: {at: 12s}
expect: [office.quorum, each(db*.state == running)]
