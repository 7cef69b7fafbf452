name: failed commit forgets new blocks
nodes:
  node1: {memory: 1GiB, disks: [{size: 4GiB, model: flash, keeps: none, lazy-cache: true}, {size: 4GiB, model: flash, keeps: none, lazy-cache: true}]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 64MiB, as: vhd}]
    guest: {io: [{writes: 100%, size: 64KiB, order: sequential, rate: 10/s, span: 4MiB, flush-every: 2}]}
timeline:
  - {at: 3s, fault: {disk: node1/disk1, flush-errors: 100%, for: 1s}}
  - {at: 6s, fault: {machine: node1, reboot: true}}
  - {at: 7s, power: {machine: db, do: power-on}}
end: {at: 8s}
expect: [db.state == running]
