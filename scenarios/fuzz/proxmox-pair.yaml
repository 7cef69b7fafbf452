# For `orrery fuzz`: two nodes of Proxmox VE with a QDevice and an NFS share, and a VM without HA.
name: a pair of Proxmox VE nodes
hard-guests: true
ranges:
  isolation: [5s, 55s]
  lock: [20s, 2min]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  pve1..pve2: {memory: 32MiB, nics: [lan, storage]}
clients:
  qnetd: {nics: [lan]}
file-servers:
  nas: {portals: [storage], disks: [{size: 8GiB, model: flash}], shares: {vms: {protocol: nfs, size: 1GiB}}}
clusters:
  lab: {nodes: pve*, version: proxmox, witness: qnetd, isolation: $isolation, ha: {lock-timeout: $lock}}
vms:
  db1..db2:
    cluster: lab
    memory: 1MiB
    disks: [{size: 2MiB, place: nas/vms}]
    guest: {ledgers: [{records: 64, batch: 2, every: 1s}]}
  test:
    cluster: lab
    node: pve2
    ha: ignored
    starts-with-node: true
    memory: 1MiB
    disks: [{size: 2MiB, place: nas/vms}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
timeline:
  - {at: 5s, patch: {cluster: lab, reboot: 5s}, outcome: succeeded}
end: {at: 40s}
expect:
  - each(db*.ledger.damaged == 0) and each(db*.ledger.missing == 0)
