# Its journal no longer has the migration of db1, so nobody else will end it.
name: a source crashes again after it has restored a vm
networks: {san: 1Gbit/s}
sans:
  array:
    portals: [san]
    path-timeout: 2s
    disks: [{size: 1GiB, model: flash, lazy-cache: true, throughput: 40Mbit/s}]
    luns: {both: {size: 64MiB, mount-time: 10ms, unmount-time: 10ms}}
    paths: round-robin
nodes:
  node1..node2: {memory: 16MiB, nics: [san]}
vms:
  db1:
    node: node1
    memory: 1164KiB
    starts-with-node: true
    disks: [{size: 2MiB, place: array/both, as: vhd}]
  bystander: {node: "node1", memory: 1164KiB, disks: [{size: 1MiB, place: array/both}]}
accept: [added-faults]
timeline:
- {at: 1s, drain: {node: node1, method: quick}, as: out}
- {at: 2s, power: {machine: node2, do: power-off}, as: fuzz2}
- {when: fuzz2.end, power: {machine: node2, do: power-on}, as: fuzz2-undo}
- {call: {machine: "node1", name: rt_store_remove, in: "migration_journal_remove", task: "live-migration", object: "migration/*", after: "migration.handover taken back"}, fault: {machine: node1, crash: true, for: 1s}, as: fuzz3}
- {call: {machine: "node1", name: rt_store_remove, in: "migration_journal_remove", task: "migration-settle", object: "migration/*", after: "migration.handover restored"}, fault: {machine: node1, crash: true, for: 1s}, as: fuzz4}
end: {at: 200s}
expect:
- out.outcome == failed and out.moved == 0
