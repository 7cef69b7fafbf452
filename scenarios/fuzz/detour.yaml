# For `orrery fuzz`: a node loses its path to the array, so all that its VM writes goes through the coordinator.
name: redirected I/O to an array that may lose its cache
hard-guests: true
ranges:
  format: [part, vhd]
  keeps: [none, subset]
  write-through: [false, true]
networks: {lan: {rate: 1Gbit/s, delay: 1ms}, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 2s
    disks: [{size: 1GiB, model: flash, lazy-cache: true, keeps: $keeps}]
    luns: {vms: 64MiB}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, storage]}
clusters:
  office:
    nodes: node*
    heartbeat: {threshold: 3}
    volumes: {Volume1: {lun: array/vms, coordinator: node1, write-through: $write-through}}
vms:
  db:
    cluster: office
    node: node3
    memory: 128KiB
    disks: [{size: 4MiB, place: office/Volume1, as: $format}]
    guest:
      io:
        - {writes: 70%, rate: 1/s, depth: 4, flush-every: 12, phases: [{at: 3s, for: 2s, rate: 25/s}]}
timeline:
  - {at: 500ms, fault: {link: node3/storage, down: true, for: 20s}}
  - {at: 4500ms, move-volume: {volume: office/Volume1, to: node2}, outcome: succeeded}
end: {at: 6s}
expect: [office.quorum, db.state == running]
