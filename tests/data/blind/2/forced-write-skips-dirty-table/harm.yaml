name: forced write skips dirty table
nodes:
  node1: {memory: 1GiB, disks: [{size: 4GiB, model: flash, keeps: none, lazy-cache: true}, {size: 4GiB, model: flash, keeps: none, lazy-cache: true}]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 256MiB, as: vhdx}]
    guest: {io: [{writes: 50%, fua: 100%, rate: 100/s, span: 128KiB}]}
timeline:
  - {at: 2s, fault: {machine: node1, reboot: true}}
  - {at: 3s, power: {machine: db, do: power-on}}
end: {at: 5s}
expect: [db.state == running]
