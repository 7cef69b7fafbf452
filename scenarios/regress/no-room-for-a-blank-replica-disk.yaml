# The witness of snapshots could not make the file that no node had needed yet, and called the chain
# broken.
name: a replica's volume has no room for a disk that was never attached
networks: {lan: {rate: 1Gbit/s}, san1: {rate: 100Mbit/s}, san2: {rate: 100Mbit/s}}
sans:
  a-array: {portals: [san1], disks: [{size: 8GiB}], luns: {own: {size: 256MiB}}}
  b-array: {portals: [san1], disks: [{size: 8GiB}], luns: {one: 1GiB, two: 1GiB}}
nodes:
  a3: {memory: 16MiB, nics: [san1], disks: [{size: 8GiB}]}
  b1: {memory: 16MiB, nics: [san1]}
  b2: {memory: 16MiB, nics: [san1]}
clusters:
  b: {nodes: [b1], volumes: {One: {lun: b-array/one, size: 33MiB}}}
vms:
  vm2: {node: a3, memory: 128KiB, disks: [{size: 2MiB}, {size: 4MiB, attached: false}, {size: 2MiB}], replica: {to: b, every: 30s}}
seed: 786316
timeline:
  - {at: 800ms, snapshot: {vm: vm2, memory: true}}
  - {at: 923ms, put-file: {volume: b/One, path: a.iso, size: 20MiB}}
end: {at: 208s}
