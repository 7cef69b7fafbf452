# The node kept the guest, but the order went on waiting for it to leave.
name: an order fails when a guest that is off cannot send its last writes to the replica
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve2: {memory: 64MiB, nics: [lan], disks: [{size: 1GiB, model: flash}]}
clusters:
  lab: {nodes: pve*, version: proxmox, isolation: 5s, ha: {lock-timeout: 11s, round: 4s}}
vms:
  db: {cluster: lab, node: pve1, memory: 1MiB, disks: [16MiB], ha: {max-restart: 10}, replica: {to: pve2, every: 1min}}
vary:
  - {dead: pve1/disk1, stopped: pve1, how: reboot, state: running}
  - {dead: pve2/disk1, stopped: db, how: power-off, state: powered-down}
timeline:
  - {at: 1s, fault: {disk: $dead, dead: true, for: 31s}}
  - {at: 1s, power: {machine: $stopped, do: $how}, outcome: succeeded}
  - {at: 14s, move-vm: db, as: move, outcome: failed}
  - {when: move.end, fail-over: {vm: db, to: pve2}, as: failover, outcome: failed}
  - {at: 90s, move-vm: db, outcome: succeeded}
end: {at: 2min}
expect:
  - move.cause == unreachable and failover.cause == unreachable
  - db.state == $state
  - reaches: an order fails because its host has to keep the VM
