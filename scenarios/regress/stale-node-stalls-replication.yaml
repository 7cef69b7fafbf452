# The primary kept sending to the node that had lost the replica, and never tried the new owner.
name: the replica's node is cut off from its cluster, but not from the line
networks: {lan: 1Gbit/s, san: 1Gbit/s, line: {rate: 10Mbit/s, delay: 10ms}}
sans:
  array: {portals: [san], disks: [4GiB], luns: {vms: 1GiB}}
nodes:
  office: {memory: 32MiB, nics: [line], disks: [1GiB]}
  b1..b3: {memory: 32MiB, nics: [lan, san, line]}
clusters:
  west: {nodes: [b1, b2, b3], volumes: {Volume1: array/vms}, networks: {line: none, san: none}}
vms:
  db:
    node: office
    memory: 128KiB
    disks: [2MiB]
    guest: {ledgers: [{records: 64, batch: 1, every: 5s}]}
    replica: {to: west, every: 30s}
timeline:
  - {at: 40s, fault: {link: b1/lan, down: true}}
end: {at: 3min}
expect: [db.replica.age < 1min]
