# For `orrery fuzz`: a cluster whose VMs have their disks on a shared volume.
name: a cluster shares a volume
hard-guests: true
ranges:
  count: 3..4
  model: [sas-7200, flash]
  volume: {small: {lun: array/vms, size: 512MiB}, blank: {lun: array/vms, blank: true}}
  format: [vhd, part]
  place: [office/Volume1, array/plain]
  io:
    light: {writes: 50%, rate: 2/s, span: 64KiB, flush-every: 4}
    deep: {writes: 40%, rate: 20/s, depth: 8, span: 64KiB}
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: $model}]
    luns: {vms: 1GiB, plain: {size: 1GiB, shared: true}}
nodes:
  node1..node$count: {memory: 256MiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: $volume}}
vms:
  db1:
    cluster: office
    memory: 1MiB
    disks: [{size: 16MiB, place: office/Volume1, as: vhd}]
    guest: {io: [{writes: 50%, rate: 2/s, span: 64KiB, flush-every: 4}]}
  db2:
    cluster: office
    memory: 1MiB
    disks: [{size: 16MiB, place: $place, as: $format}]
    guest: {io: [$io]}
timeline:
  - {at: 8s, backup: {volume: office/Volume1, rate: 4Mbit/s}, outcome: succeeded}
end: {at: 20s}
expect:
  - office.quorum
  - office/Volume1.state == direct
  - each(db*.state == running)
