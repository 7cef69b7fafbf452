# The VM never ran at the replica, but the failover reported success.
name: a power-off in the boot of a failover
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [{size: 2GiB, model: flash}], luns: {vms: 1GiB}}}
nodes:
  main: {memory: 16MiB, nics: [lan], disks: [1GiB]}
  w1..w3: {memory: 16MiB, nics: [lan]}
clusters: {west: {nodes: w*, volumes: {One: array/vms}}}
vms:
  db: {node: main, memory: 256KiB, failover: {boot-time: 2s}, disks: [1MiB], replica: {to: west, first-copy: done}}
timeline:
  - {at: 4s, power: {machine: db, do: power-off}}
  - {at: 5s, fail-over: {vm: db, how: unplanned}, as: rescue}
  - {at: 6s, power: {machine: db, do: power-off}}
end: {at: 30s}
expect: [rescue.cause == switched-off, db.state != running]
