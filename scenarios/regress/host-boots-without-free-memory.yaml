# No VM with dynamic memory ran yet, so the start was carried out at once. The hypervisor waited for
# its balancer all the same, outside of a task, and an assertion failed.
name: a host boots while something else holds all its memory
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  hv1..hv3: {memory: 16MiB, version: 2019, nics: [lan], disks: [{size: 2GiB, model: flash}, 2GiB]}
  spare: {memory: 16MiB, version: 2019, nics: [lan], disks: [2GiB]}
vms:
  web:
    node: hv1
    memory: 512KiB
    dynamic-memory: {minimum: 256KiB, maximum: 2MiB}
    disks: [{size: 2MiB, as: vhdx}, {size: 2MiB, as: vhdx, bus: scsi}]
    guest:
      demand: {size: 256KiB, phases: [{every: 9s, for: 4s, size: 1MiB}]}
      balloon: {after: 1s}
      ledgers: [{records: 64, batch: 1, every: 2s}, {disk: 2, records: 64, batch: 1, every: 2s}]
  db:
    node: hv1
    memory: 256KiB
    disks: [{size: 2MiB, as: vhdx, bus: scsi}]
    guest: {ledgers: [{records: 64, batch: 1, every: 2s}]}
    replica: {to: spare, every: 30s, resync: {from: 0s, for: 24h}}
seed: 542142
timeline:
- {at: 5s, drain: {node: hv1, to: [hv2, hv3], storage: local}, as: out}
- {at: 10285ms, fault: {machine: hv2, memory-pressure: 100%, for: 16647ms}}
- {at: 15000001us, fault: {machine: hv2, crash: true, for: 3720ms}}
end: {at: 40s}
expect:
- web.ledger.damaged == 0 and db.ledger.damaged == 0
accept: [still-down/web]
