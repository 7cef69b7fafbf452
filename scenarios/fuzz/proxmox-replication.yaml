# For `orrery fuzz`: replication jobs of Proxmox VE in both directions, with HA's timers shortened.
name: a Proxmox VE cluster with replicated local storage
hard-guests: true
ranges:
  policy: [migrate, conditional, failover]
  priority: [1, 2]
  state: [started, ignored]
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 64MiB, nics: [lan], disks: [{size: 1GiB, model: flash}]}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    isolation: 5s
    ha:
      shutdown-policy: $policy
      lock-timeout: 20s
      round: 2s
      rules:
        - {resources: db, nodes: {pve2: $priority, pve3: 1}, strict: true}
vms:
  db:
    cluster: lab
    node: pve2
    memory: 1MiB
    disks: [16MiB]
    guest: {ledgers: [{every: 1s}]}
    replica: {to: pve3, every: 1min}
  web:
    cluster: lab
    node: pve3
    memory: 1MiB
    ha: $state
    disks: [1MiB]
    guest: {io: [{rate: 2/s, writes: 50%}]}
    replica: {to: pve2, every: 1min, first-copy: done}
timeline:
  - {at: 5s, live-migrate: {vm: db, to: pve3}, outcome: succeeded}
  - {at: 10s, live-migrate: {vm: web, to: pve2}, outcome: succeeded}
  - {at: 20s, shut-down: {machine: pve3, for: 15s}, outcome: succeeded}
end: {at: 70s}
expect:
  - lab.quorum
