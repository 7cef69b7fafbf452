# yaml-language-server: $schema=../../../docs/orrery.schema.json
# db lies on a disk of pve2, and a job replicates it to pve3. A strict rule keeps it on these two.
name: a VM on replicated local storage
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 256MiB, nics: [lan], disks: [{size: 1GiB, model: flash-protected}]}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    ha:
      rules:
        - {resources: db, nodes: {pve2: 1, pve3: 1}, strict: true}
vms:
  db:
    cluster: lab
    node: pve2
    memory: 16MiB
    disks: [64MiB, 16MiB]
    guest: {ledgers: [{every: 1s}], io: [{disk: 2, rate: 1/s, writes: 100%}]}
    replica: {to: pve3, every: 1min, first-copy: done}
end: {at: 130s}
expect:
  - db.replica.cycles >= 2
