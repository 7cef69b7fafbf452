# yaml-language-server: $schema=../../docs/orrery.schema.json
# A VM that was saved with its host keeps its memory only while its disks are as it left them.
name: between two reboots of its host, a saved VM sees $what
vary:
  - {what: nothing, restarts: 0, step: {at: 6s, power: {machine: web, do: resume}}}
  - {what: a power cut, restarts: 1, step: {at: 6s, power: {machine: host, do: reboot}}}
  - {what: a turn-off, restarts: 1, step: {at: 6s, power: {machine: web, do: power-off}}}
  - {what: a larger disk, restarts: 1, step: {at: 6s, resize-disk: {vm: web, disk: 1, size: 128MiB}}}
nodes:
  host: {memory: 1GiB, disks: [10GiB], version: 2022}
vms:
  web:
    node: host
    memory: 16MiB
    starts-with-node: false
    disks: [{size: 64MiB, as: vhdx}]
    guest: {ledgers: [{every: 200ms}]}
timeline:
  - {at: 2s, power: {machine: host, do: power-off}}
  - {at: 4s, power: {machine: host, do: power-on}}
  - $step
  - {at: 8s, shut-down: {machine: host, for: 1s}}
  - {at: 12s, power: {machine: web, do: power-on}}
end: {at: 15s}
expect:
  - web.state == running and web.restarts == $restarts and web.ledger.damaged == 0
accept: [failed-order/power3]
