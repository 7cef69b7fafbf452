name: a volume fills up under a VHDX, and gets room again
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 512MiB}}}
nodes: {n1..n3: {memory: 16MiB, nics: [lan]}}
clusters: {c: {nodes: n*, volumes: {V: {lun: array/vms, size: 128MiB}}}}
vms:
  db:
    cluster: c
    node: n1
    memory: 256KiB
    disks: [{size: 256MiB, place: c/V, as: vhdx}]
    guest: {io: [{writes: 100%, rate: 2/s}]}
timeline:
  - {at: 20s, extend-volume: {volume: c/V}}
end: {at: 150s}
expect:
  - db.state == running and db.io.failed == 0 and db.io.done > 200
