# The target has loaded the state of a VM that is off by now. That copy is no reason to start the VM with its source.
name: a source crashes after its vm was switched off
policy: xen-later
networks: {lan: 1Gbit/s, migration: 10Mbit/s}
nodes:
  node1..node3:
    cpu: intel/broadwell
    memory: 256MiB
    nics: [lan, migration]
    migration: {compress: 2}
vms:
  web:
    node: node1
    memory: 1MiB
    nics: [lan]
    guest: {writers: [{pages: 256KiB, touch: 500/s}]}
    starts-with-node: true
    stop-action: save
accept: [added-faults]
timeline:
- {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
- {at: 5s, live-migrate: {vm: web, to: node3}, as: onward, outcome: failed}
- {when: onward.step == stop-copy, delay: 65ms, power: {machine: web, do: power-off}, as: fuzz1}
- {call: {machine: "node2", name: rt_wait, in: "migration_packer_stop", task: "live-migration", after: "migration.round"}, fault: {machine: node2, crash: true, for: 1s}, as: fuzz3}
end: {at: 10s}
expect: [web.state == powered-down]
