# A migration is cancelled after its last cut. The failover that follows later is not a planned one.
name: a Proxmox VE cluster with replicated local storage
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 64MiB, nics: [lan], disks: [{size: 1GiB, model: flash}]}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    isolation: 5s
    ha:
      shutdown-policy: failover
      lock-timeout: 20s
      round: 2s
      rules:
        - {resources: db, nodes: {pve2: 2, pve3: 1}, strict: true}
        - {resources: web, nodes: {pve2: 0, pve3: 0}, strict: true}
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
    ha: started
    disks: [1MiB]
    guest: {io: [{rate: 2/s, writes: 50%}]}
    replica: {to: pve2, every: 1min, first-copy: done}
seed: 566061
timeline:
- {at: 5s, live-migrate: {vm: db, to: pve3}}
- {at: 10s, live-migrate: {vm: web, to: pve2}}
- {at: 20s, shut-down: {machine: pve3, for: 15s}}
- {when: live-migrate2.step == disks, delay: 2560us, fault: {link: pve3/lan, down: true, for: 2996ms}}
- {when: live-migrate2.step == disks, delay: 1640560us, cancel: live-migrate2}
end: {at: 60s}
expect:
- lab.quorum
