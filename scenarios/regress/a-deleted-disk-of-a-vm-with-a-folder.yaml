# The administrator deletes the disk of a VM that can have snapshots. That is no fault of a merge.
name: a deleted disk of a VM with a folder
networks: {storage: 1Gbit/s}
nodes:
  node1..node2: {memory: 64MiB, nics: [storage]}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 1GiB, lazy-cache: true, model: flash, atomic: 512B}]
    luns: {vms: 64MiB}
    paths: round-robin
clusters:
  office:
    nodes: node*
    volumes:
      Volume1:
        lun: array/vms
        coordinator: node1
        pause-after: 3s
        backup-redirects: false
        size: 16MiB
    quorum: dynamic
    on-shutdown: fail-over
vms:
  db:
    cluster: office
    node: node2
    memory: 1164KiB
    disks: [{size: 4MiB, place: office/Volume1, used: 3MiB, as: vhd}]
accept: [added-faults]
timeline:
- {at: 6s, power: {machine: db, do: power-off}}
- {at: 15s, delete-file: {volume: office/Volume1, path: db/disk1.vhd}, as: delete}
- {at: 200ms, snapshot: {vm: db, memory: true}, as: fuzz3, outcome: failed}
- {when: fuzz3.end, delete-snapshot: db, as: fuzz3-undo, outcome: refused}
end: {at: 20s}
expect:
- delete.outcome == succeeded
