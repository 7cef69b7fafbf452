networks: {lan: 10Gbit/s}
file-servers: {nas: {portals: [lan], disks: [1GiB], shares: {vms: {size: 256MiB}}}}
nodes: {node1: {memory: 1GiB, nics: [lan], disks: [1GiB]}}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, place: nas/vms}]
    guest: {io: [{size: 2MiB, writes: 50%, rate: 5/s, span: 4MiB}]}
end: {at: 4s}
expect: [db.io.failed == 0, db.state == running]
