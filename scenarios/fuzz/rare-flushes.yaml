# For `orrery fuzz`: at any moment the array's cache has writes that only a node could repeat.
name: guests that seldom flush, on a LUN and on a volume with direct and redirected I/O
hard-guests: true
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 2s
    disks: [{size: 1GiB, model: flash, lazy-cache: true, keeps: none}]
    luns: {vms: 64MiB, own: 16MiB}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, storage]}
clusters:
  office:
    nodes: node*
    heartbeat: {threshold: 3}
    volumes: {Volume1: {lun: array/vms, coordinator: node1, write-through: false}}
vms:
  db2..db3:
    cluster: office
    node: node2..node3
    memory: 128KiB
    disks: [{size: 1MiB, place: office/Volume1, as: part}]
    guest: &guest {io: [{writes: 60%, rate: 2/s, span: 64KiB, flush-every: 100, fua: 0%}]}
  db1: {cluster: office, node: node2, memory: 128KiB, disks: [{size: 1MiB, place: array/own, as: part}], guest: *guest}
timeline:
  - {at: 500ms, fault: {link: node3/storage, down: true, for: 40s}}
end: {at: 15s}
