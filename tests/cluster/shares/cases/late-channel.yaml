# Writes that were sent again arrive on the slow network after newer ones, and are refused (S8).
networks: {a: 10Mbit/s, b: 10Mbit/s}
nodes: {hv1: {memory: 1GiB, nics: [a, b]}}
file-servers:
  nas: {portals: [a, b], controllers: 2, disks: [{size: 1GiB, model: nvme}], shares: {vms: {size: 256MiB, continuous: true}}}
vms:
  db: {memory: 16MiB, node: hv1, disks: [{size: 16MiB, used: 16MiB, place: nas/vms}], guest: {io: [{depth: 16, writes: 50%, span: 128KiB}]}}
timeline: [{at: 5100ms, fault: {link: hv1/b, delay: 5s, direction: from, for: 10s}}]
end: {at: 20s}
expect:
  - db.io.failed == 0
