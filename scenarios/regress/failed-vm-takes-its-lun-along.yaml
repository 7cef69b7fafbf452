# A VM fails over after its second crash. The VM that shares its LUN has to go with it, and is no bystander.
name: failed VM takes its lun along
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 2s
    disks: [{size: 1GiB, model: flash, lazy-cache: true, iops: 300}]
    luns: {own: {size: 64MiB, mount-time: 100ms, unmount-time: 100ms}}
    max-burst: 4KiB
    digests: true
nodes:
  node1..node2: {memory: 16MiB, nics: [lan, storage]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, witness: share, isolation: 0s, without-quorum: turn-off}
vms:
  db:
    cluster: office
    node: node1
    memory: 1164KiB
    disks: [{size: 1MiB, place: array/own, as: vhd}]
    backup-service: false
  bystander: {cluster: "office", memory: 1164KiB, disks: [{size: 1MiB, place: array/own, as: vhd}]}
timeline:
- {at: 1s, power: {machine: db, do: crash}, as: first}
- {when: first.end, delay: 100ms, power: {machine: db, do: power-on}, as: first-undo}
- {at: 2s, power: {machine: db, do: crash}, as: second}
- {when: second.end, delay: 1s, power: {machine: db, do: power-on}, as: second-undo}
end: {at: 5s}
