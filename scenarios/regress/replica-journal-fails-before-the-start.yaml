# A failover cannot write its journal before it has started the VM. The start is still due when the journal is read
# again.
name: replica journal fails before the start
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
    guest: {io: [{writes: 80%, rate: 1/s, span: 64KiB, flush-every: 2}]}
    replica: {to: branch, every: 30s, points: 2, as: part}
seed: 611340
timeline:
- {at: 1s, every: 11s, times: 3, replicate: db}
- {at: 28s, power: {machine: db, do: power-off}}
- {at: 29s, fail-over: {vm: db, how: unplanned}}
- {at: 32s, power: {machine: db, do: power-off}}
- {at: 33s, fail-over: {vm: db, how: unplanned, to: office}}
- {call: {machine: office, name: rt_disk_submit, task: replica, object: write, after: replica.life}, fault: {disk: office/disk1, write-errors: 100%, for: 1ms}}
end: {at: 100s}
expect:
- db.state == running and db.node == office
