# Without iSCSI digests a damaged command may never end, yet the oracle 'answers' blamed the array.
name: an array gets a damaged command
networks: {lan: 1Gbit/s}
sans:
  array:
    portals: [lan]
    disks: [{size: 1GiB, model: sas-7200, atomic: 4KiB}]
    luns: {vms: 128MiB}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, size: 64MiB}}}
seed: 49077
accept: [added-faults]
timeline:
- {at: 1s, put-file: {volume: office/Volume1, path: a.iso, size: 1MiB}}
- {at: 2s, put-file: {volume: office/Volume1, path: new/c.iso, size: 20MiB}}
- {at: 2s, fault: {link: array/controller1/lan, corrupt-repaired: 10%, for: 1s}, as: fuzz1}
- {at: 1s, fault: {switch: lan, table: 1, for: 2s}, as: fuzz6}
end: {at: 100s}
