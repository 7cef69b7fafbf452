# It told the old primary of the life before the failover, and the VM ran at both sites.
name: a node that has lost the replica still answers for it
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
  - {at: 35s, replicate: {vm: db, do: pause}}
  - {at: 40s, fault: {link: b1/lan, down: true, for: 5min}}
  - {at: 70s, fault: {link: office/line, down: true, for: 30s}}
  - {at: 71s, fail-over: {vm: db, how: unplanned}, as: rescue}
  - {at: 115s, fault: {link: b2/line, down: true, for: 20s}}
end: {at: 7min}
expect: [db.ledger.missing < 20]
accept: [split-brain/db]
