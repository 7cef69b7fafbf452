# The copy ran on at the node that was cut off, beside a second one at the new owner.
name: a test copy outlives its node's ownership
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
  - {at: 35s, fail-over: {vm: db, how: test, for: 2min}, as: t1}
  - {at: 40s, fault: {link: b1/lan, down: true, for: 5min}}
  - {at: 56s, fail-over: {vm: db, how: test, for: 2min}, as: t2}
end: {at: 3min}
expect: [t1.outcome == failed]
