# A failover starts its VM, but cannot write that to the journal. The VM is switched off, and its node crashes. It stays
# off.
name: switched off before a crash with a stale journal
networks:
  line: {rate: 10Mbit/s, delay: 2ms}
nodes:
  office: {memory: 16MiB, nics: [line], disks: [{size: 512MiB, model: flash, lazy-cache: true}]}
  branch: {memory: 16MiB, nics: [line], disks: [{size: 512MiB, model: flash, lazy-cache: true}]}
vms:
  db:
    node: office
    memory: 128KiB
    starts-with-node: false
    disks: [{size: 1MiB, as: part}]
    replica: {to: branch, every: 30s, points: 2, as: part}
timeline:
- {at: 28s, power: {machine: db, do: power-off}}
- {at: 29s, fail-over: {vm: db, how: unplanned}}
- {at: 32s, power: {machine: db, do: power-off}}
- {call: {machine: "branch", name: rt_disk_submit, in: "run_on_disk", task: "replica", object: "flush", after: "replica.ended"}, fault: {machine: branch, call-fails: true, for: 5s}}
- {at: 32050ms, fault: {machine: branch, crash: true, for: 3s}}
end: {at: 50s}
expect:
- db.state != running
