# The source waited a minute with the VM paused, and then the target took the LUN from the neighbour.
name: a VM is switched on while another on its LUN migrates
vary:
  move:
    live: {at: 2s, live-migrate: {vm: a, to: node2}, as: move}
    quick: {at: 2s, quick-migrate: {vm: a, to: node2}, as: move}
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [1GiB], luns: {own: 256MiB}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan]}
vms:
  a: {node: node1, memory: 16MiB, disks: [{size: 1MiB, place: array/own}]}
  b: {node: node1, memory: 128KiB, disks: [{size: 1MiB, place: array/own}], guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}}
timeline:
  - {at: 1s, power: {machine: b, do: power-off}}
  - $move
  - {when: move.start, delay: 80ms, power: {machine: b, do: power-on}}
end: {at: 10s}
expect: [move.outcome == failed, a.state == running, a.node == node1, b.io.failed == 0]
