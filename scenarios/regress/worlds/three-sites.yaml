name: a VM with a replica, and a replica of that
networks: {lan: 1Gbit/s}
nodes:
  office: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  branch: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  far: {memory: 32MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: office
    memory: 128KiB
    disks: [2MiB]
    guest: {ledgers: [{records: 64, batch: 1, every: 5s}]}
    replica: {to: branch, every: 30s, first-copy: done, extend: {to: far, every: 5min}}
