# After a reboot the failover finds db starting with its node. It reported success before that boot had ended.
name: failover finds its vm starting
networks:
  line: {rate: 10Mbit/s, delay: 2ms}
nodes:
  office: {memory: 16MiB, nics: [line], disks: [{size: 512MiB, model: flash, lazy-cache: true}]}
  branch: {memory: 16MiB, nics: [line], disks: [{size: 512MiB, model: flash, lazy-cache: true}]}
vms:
  db:
    node: office
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 1MiB, as: part}]
    replica: {to: branch, every: 30s, points: 2, as: part}
timeline:
- {at: 28s, power: {machine: db, do: power-off}}
- {at: 29s, fail-over: {vm: db, how: unplanned}}
- {at: 32s, power: {machine: db, do: power-off}}
- {at: 33s, fail-over: {vm: db, how: unplanned, to: office}}
- {call: {machine: office, name: rt_vm_boot, in: vms_boot, task: replica, after: replica.step start}, fault: {machine: office, crash: true, for: 100ms}}
- {call: {machine: office, name: rt_spawn, in: spawn_detached, task: replica, after: replica.status}, nth: 6, fault: {machine: office, call-fails: true, for: 1ms}}
end: {at: 50s}
