# The migration has waited in a queue, and meanwhile another VM has moved its disk to the LUN.
name: an owner defends its LUN whatever else happens
vary:
  meanwhile:
    array-hangs: {at: 14.7s, fault: {machine: array, freeze: true, for: 8s}}
    array-reboots: {at: 14.7s, fault: {machine: array, crash: true, for: 8s}}
    array-forgets: {at: 8s, fault: {machine: array, crash: true, for: 100ms}}
    path-dies: {at: 14.4s, fault: {link: node2/san1, loss: 100%}}
    vm-is-off: {at: 10s, power: {machine: b, do: power-off}}
networks: {lan: 1Gbit/s, san1: 1Gbit/s, san2: 1Gbit/s}
sans:
  array:
    portals: [san1, san2]
    paths: failover-only
    keeps-reservations: false
    disks: [{size: 1GiB, model: flash}]
    luns: {own: 256MiB}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, san1, san2], disks: [{size: 1GiB, model: flash}]}
vms:
  slow: {node: node1, memory: 16MiB}
  a: {node: node1, memory: 128KiB, disks: [1MiB]}
  b: {node: node2, memory: 128KiB, disks: [1MiB], guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}}
timeline:
  - {at: 1s, live-migrate: {vm: slow, to: node3, policy: {bandwidth: 10Mbit/s}}}
  - {at: 2s, live-migrate: {vm: a, to: node3, storage: array/own}, as: first}
  - {at: 3s, move-storage: {vm: b, to: array/own}, as: second}
  - $meanwhile
  - {at: 45s, power: {machine: b, do: power-on}}
end: {at: 50s}
expect: [first.outcome == refused, second.outcome == succeeded, b.io.failed == 0]
