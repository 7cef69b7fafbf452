# The last VM of a LUN to get ready commits them all. It must not take along one that was switched off meanwhile.
name: a vm is switched off while it waits for its neighbour
networks:
  lan: {rate: 1Gbit/s, delay: 1ms}
  san: 1Gbit/s
sans:
  array:
    portals: [san]
    path-timeout: 2s
    disks: [{size: 1GiB, model: flash, lazy-cache: true}]
    luns: {both: {size: 64MiB, mount-time: 10ms, unmount-time: 10ms}}
    digests: true
nodes:
  node1..node2: {memory: 16MiB, nics: [lan, san]}
vms:
  db2:
    node: node1
    memory: 128KiB
    nics: [lan]
    starts-with-node: true
    disks: [{size: 2068KiB, bus: scsi, place: array/both, used: 68KiB}]
  bystander:
    node: "node1"
    memory: 128KiB
    disks: [{size: 2068KiB, bus: scsi, place: array/both, used: 68KiB}]
accept: [added-faults]
timeline:
- {at: 1s, drain: {node: node1, method: quick}, as: out, outcome: failed}
- {at: 3s, power: {machine: db2, do: power-off}}
- {call: {machine: "node1", name: rt_wait, in: "quick_migration_join", task: "live-migration", after: "migration.step disks"}, fault: {machine: node1, freeze: true, for: 2s}, as: fuzz1}
end: {at: 200s}
expect: [db2.state == powered-down, bystander.state == running]
