# The import writes the 17 MiB of a snapshot's memory at 4 KiB in each round trip. That takes three minutes, and is no hang.
name: an import writes in small bursts
networks:
  storage: {rate: 1Gbit/s, delay: 10ms}
sans:
  array:
    portals: [storage]
    path-timeout: 1s
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true, throughput: 40Mbit/s}]
    luns: {vms: 256MiB}
    max-burst: 4KiB
    digests: true
nodes:
  node1..node2: {memory: 64MiB, nics: [storage]}
clusters:
  office:
    nodes: node*
    volumes: {Volume1: {lun: array/vms, coordinator: node1, write-through: false}}
    on-shutdown: fail-over
vms:
  db: {cluster: office, node: node2, memory: 1MiB}
accept: [added-faults]
timeline:
- {at: 1s, snapshot: db, as: fuzz1}
- {when: fuzz1.end, snapshot: {vm: db, memory: false}, as: fuzz1-undo}
- {when: fuzz1-undo.end, delete-snapshot: {vm: db, all: true}, as: fuzz1-undo-undo, outcome: any}
- {at: 1s, export: db, as: fuzz2}
- {when: fuzz2.outcome == succeeded, power: {machine: db, do: power-off}, as: fuzz2-undo}
- {when: fuzz2-undo.end, import: {vm: db, from: fuzz2}, as: fuzz2-undo-undo, outcome: any}
- {when: fuzz2-undo-undo.end, power: {machine: db, do: power-on}, as: fuzz2-undo-undo-undo, outcome: any}
end: {at: 200s}
