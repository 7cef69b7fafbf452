# Hardware so large that it refuses no size.
networks: {lan: 100Gbit/s}
sans: {array: {portals: [lan], disks: [{size: 1024TiB, space: 1TiB}], luns: {vms: 64TiB, raw: 1GiB, more: 1GiB}}}
file-servers: {filer: {portals: [lan], disks: [1024TiB], shares: {vms: {size: 1TiB}}}}
nodes: {node1..node3: {memory: 64TiB, nics: [lan], disks: [1024TiB]}}
clusters: {office: {nodes: [node1, node2], volumes: {One: {lun: array/vms, size: 4GiB}}}}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 1GiB, used: 1MiB, as: vhdx, bus: scsi}]
    guest: {io: [{rate: 10/s, writes: 50%}]}
    replica: {to: node3, every: 30s, as: vhdx, journal: {size: 1GiB}}
  wide:
    cluster: office
    node: node1
    memory: 1MiB
    disks: [{size: 1GiB, place: office/One}, {size: 1GiB, place: filer/vms}]
    guest: {io: [{rate: 10/s, writes: 50%}, {disk: 2, rate: 10/s, writes: 50%}]}
  raw: {node: node3, memory: 1MiB, disks: [{place: array/raw, as: pass-through}]}
timeline:
  - {at: 0s, add-disk: {vm: raw, place: array/more, as: pass-through}}
  - {at: 100ms, add-disk: {vm: db, size: 1GiB, as: vhdx}}
  - {at: 200ms, extend-volume: {volume: office/One, size: 8GiB}}
  - {at: 1s, live-migrate: {vm: db, to: node2, storage: local}}
end: {at: 2s}
