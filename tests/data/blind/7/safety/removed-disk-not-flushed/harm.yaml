nodes: {node1: {memory: 64MiB, disks: [{size: 1GiB, model: flash, lazy-cache: true, keeps: none}]}}
vms:
  db: {node: node1, memory: 1MiB, disks: [{size: 16MiB, bus: scsi, as: vhd}], guest: {io: [{writes: 60%, rate: 10/s, span: 64KiB, flush-every: 200}]}}
timeline:
  - {at: 2s, fault: {disk: node1/disk1, flush-errors: 100%, for: 1s}}
  - {at: 2.01s, remove-disk: {vm: db, disk: 1}, as: out}
  - {at: 5s, add-disk: {vm: db, disk: 1}}
end: {at: 10s}
expect: [out.outcome == failed]
