networks: {lan: 10Gbit/s}
file-servers: {nas: {portals: [lan], disks: [{size: 1GiB, model: flash, lazy-cache: true, keeps: none}], shares: {vms: {size: 256MiB, protocol: nfs}}}}
nodes: {node1: {memory: 1GiB, nics: [lan], disks: [1GiB]}}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, place: nas/vms}]
    guest:
      io: [{writes: 50%, fua: 20%, rate: 10/s, span: 64KiB}]
end: {at: 10s}
expect: [db.io.failed == 0, db.io.longest-stall < 2s]
