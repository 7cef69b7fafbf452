# Proxmox VE stops a container before it copies the local disks. The copy was not part of the downtime.
name: a container is down while its disk is copied
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 32MiB, nics: [lan], disks: [{size: 1GiB, model: nvme}]}
clusters:
  lab: {nodes: pve*, version: proxmox}
vms:
  ct:
    cluster: lab
    node: pve2
    memory: 1MiB
    ha: ignored
    migration: restart
    failover: {boot-time: 1s}
    disks: [{size: 256MiB, used: 128MiB}]
    guest: {ledgers: [{every: 100ms}]}
timeline:
  - {at: 5s, live-migrate: {vm: ct, to: pve3, storage: local}, outcome: succeeded, as: move}
end: {at: 15s}
expect:
  - ct.away > 2s and ct.away < 3s and move.downtime > 2s
  - ct.node == pve3 and ct.ledger.missing == 0
