# One disk gets more than one network carries.
networks: {a: 1Gbit/s, b: 1Gbit/s}
nodes: {hv1: {memory: 1GiB, nics: [a, b]}}
file-servers:
  nas: {portals: [a, b], disks: [{size: 1GiB, model: nvme}], shares: {vms: 256MiB}}
vms:
  db: {memory: 16MiB, node: hv1, disks: [{size: 16MiB, used: 16MiB, place: nas/vms}], guest: {io: [{size: 256KiB, depth: 16}]}}
end: {at: 1s}
expect:
  - db.io.read > 200MB
