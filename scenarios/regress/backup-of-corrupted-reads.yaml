# Without iSCSI digests nobody can notice the damage, yet the oracle 'backup' blamed the cluster.
name: a backup reads through a NIC that corrupts data
networks: {lan: 1Gbit/s}
sans:
  array:
    portals: [lan]
    disks: [{size: 1GiB, model: sas-7200, atomic: 4KiB}]
    luns: {vms: 128MiB}
nodes:
  node1: {memory: 64MiB, nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, size: 64MiB}}}
seed: 49077
accept: [added-faults]
timeline:
- {at: 1s, fault: {link: array/controller1/lan, corrupt-repaired: 10%, for: 2s}, as: fuzz1}
- {at: 1s, backup: {volume: office/Volume1, snapshot: software}, as: fuzz4}
end: {at: 5s}
