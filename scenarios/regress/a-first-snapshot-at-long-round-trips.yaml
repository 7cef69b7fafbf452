# The first snapshot formats the VM's folder, which took more round trips than fit into one step.
name: a first snapshot at long round trips
vary: {delay: [500ms, 950ms]}
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 256MiB}}}
nodes: {node1: {memory: 16MiB, nics: [lan]}}
vms: {db: {node: node1, memory: 128KiB, disks: [{size: 2MiB, place: array/vms}]}}
timeline:
  - {at: 5s, fault: {link: node1/lan, delay: $delay}}
  - {at: 30s, snapshot: {vm: db}, as: first}
end: {at: 900s}
expect: [first.outcome == succeeded]
