networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1: {memory: 1GiB, nics: [lan, storage], disks: [10GiB]}
vms:
  db: {node: node1, memory: 16MiB, disks: [{size: 256MiB, as: vhdx}], guest: {io: [{size: 16KiB, align: 4KiB, writes: 50%, rate: 200/s, span: 4MiB}]}}
timeline:
  - {at: 1s, snapshot: db}
end: {at: 4s}
expect:
  - db.io.failed == 0
