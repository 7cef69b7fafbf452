# n1 coordinates a volume on a LUN and a mirror, and each takes time to change its coordinator.
networks: {lan: 10Gbit/s, storage: 10Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 2GiB, model: flash}], luns: {vms: {size: 1GiB, unmount-time: 2s, mount-time: 1s}}}
nodes:
  n1..n3: {memory: 1GiB, nics: [lan, storage], disks: [{size: 1GiB, model: nvme}]}
clusters:
  c:
    nodes: n*
    pool: n*/disk1
    volumes:
      Lun: {lun: array/vms, coordinator: n1, needs-coordinator: true}
      Mirror: {size: 256MiB, mirror: 3, coordinator: n1, mount-time: 1s}
vms:
  db: {cluster: c, node: n2, memory: 4MiB, disks: [{size: 64MiB, used: 8MiB, place: c/Lun}], guest: {io: [{rate: 10/s, writes: 50%}]}}
end: {at: 30s}
