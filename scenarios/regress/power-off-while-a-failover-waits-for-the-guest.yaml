# The failover went on waiting for a guest that was gone. It must end, and must not start the VM again.
name: power off while a failover waits for the guest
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
accept: [added-faults]
timeline:
- {at: 32s, power: {machine: db, do: power-off}}
- {at: 1s, fault: {machine: db, freeze: true, for: 40s}, as: fuzz7}
- {at: 1s, fail-over: {vm: db, how: planned}, as: fuzz5, outcome: failed}
end: {at: 100s}
expect:
- fuzz5.end < 33s
- db.state != running
