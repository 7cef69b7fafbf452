# For `orrery fuzz`: containers, bulk migration, overcommit, a backup job and nodes that boot slowly.
name: a Proxmox VE cluster with containers and guests without HA
hard-guests: true
ranges:
  policy: [migrate, conditional]
  boot: [5s, 30s]
  always: [false, true]
window-start: '22:00'
networks: {lan: 1Gbit/s, migration: 1Gbit/s, storage: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 32MiB, nics: [lan, migration, storage], overcommit: true, boot-time: $boot}
file-servers:
  nas: {portals: [storage], disks: [1GiB], shares: {guests: {protocol: nfs, size: 256MiB}}}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    isolation: 5s
    networks: {migration: none, storage: none}
    migration-networks: [migration]
    bulk-migrate: true
    backup-jobs:
      - {schedule: '22:00', vms: [db, wiki, dns], node: pve3, time-per-vm: 2s}
    ha: {shutdown-policy: $policy, lock-timeout: 20s, round: 2s}
vms:
  db: {cluster: lab, node: pve3, memory: 1MiB}
  test: {cluster: lab, node: pve3, memory: 1MiB, ha: ignored, starts-with-node: true, always-starts: $always}
  dns:
    cluster: lab
    node: pve3
    memory: 40MiB
    used-memory: 1MiB
    migration: restart
    failover: {boot-time: 2s}
    disks: [{size: 4MiB, place: nas/guests}]
    guest: {io: [{rate: 2/s, writes: 50%}]}
  wiki:
    cluster: lab
    node: pve3
    memory: 1MiB
    ha: ignored
    starts-with-node: true
    migration: restart
    failover: {boot-time: 2s}
    disks: [{size: 4MiB, place: nas/guests}]
    guest: {io: [{rate: 2/s, writes: 50%}]}
timeline:
  - {at: 5s, patch: {cluster: lab, nodes: [pve3], reboot: 5s}, outcome: succeeded}
end: {at: 40s}
expect:
  - lab.quorum
