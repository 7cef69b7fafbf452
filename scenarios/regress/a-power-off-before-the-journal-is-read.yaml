# The host crashes in a planned failover, so its journal calls for a start. The VM is switched off before that is read,
# and has to stay off.
name: a power-off before the journal is read
networks:
  lan: {rate: 1Gbit/s, delay: 5us}
  nas: {rate: 1Gbit/s, delay: 5us}
file-servers:
  a-filer:
    portals: [nas]
    controllers: 2
    disks: [{size: 8GiB, model: sas-15k, atomic: 512B}]
    shares: {smb: {size: 1GiB, continuous: true}}
nodes:
  a2: {memory: 8MiB, nics: [lan, nas]}
  b1: {memory: 8MiB, nics: [lan], disks: [{size: 8GiB, model: flash, lazy-cache: true}]}
vms:
  vm4:
    node: a2
    memory: 2MiB
    disks: [{size: 2MiB, as: vhdx, bus: scsi, place: a-filer/smb, used: 256KiB}]
    backup-service: false
    starts-with-node: true
    stop-action: shut-down
    replica: {to: b1, every: 30s, points: 0, as: vhd, rate: 1Mbit/s}
accept: [added-faults]
timeline:
- {at: 3000ms, fail-over: {vm: vm4, how: planned}, as: story1, outcome: failed}
- {at: 4020ms, power: {machine: vm4, do: power-off}}
- {call: {machine: "a2", name: rt_vm_shut_down, in: "vms_shut_down", task: "replica", after: "replica.step shut down"}, fault: {machine: a2, crash: true, for: 1s}, as: fuzz1}
end: {at: 5s}
expect:
- vm4.state != running
