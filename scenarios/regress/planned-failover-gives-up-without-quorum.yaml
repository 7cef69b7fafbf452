# The order failed, but its wish stayed open, and shut the VM down when the quorum was back.
name: a cluster loses its quorum for minutes as a planned failover begins
networks: {lan: 1Gbit/s, san: 1Gbit/s, line: {rate: 10Mbit/s, delay: 10ms}}
sans:
  array: {portals: [san], disks: [4GiB], luns: {vms: 1GiB, own: 1GiB}}
nodes:
  a1..a3: {memory: 32MiB, nics: [lan, san, line]}
  branch: {memory: 32MiB, nics: [line], disks: [1GiB]}
clusters:
  east: {nodes: [a1, a2, a3], networks: {line: none, san: none}}
vms:
  db:
    cluster: east
    node: a1
    memory: 128KiB
    disks: [{size: 2MiB, place: array/own}]
    guest: {ledgers: [{records: 64, batch: 1, every: 5s}]}
    replica: {to: branch, every: 30s}
timeline:
  - {at: 40s, fail-over: {vm: db, how: planned}, as: plan}
  - {at: 40s, fault: {link: "a*/lan", down: true, for: 6min}}
end: {at: 10min}
expect: [plan.outcome == failed, db.state == running]
