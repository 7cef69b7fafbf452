# The oracle replica-waits knew only the first place of the disks, and blamed replication for the
# stall.
name: a replicated VM moves to an array, whose link then fails
networks: {lan: {rate: 100Mbit/s}, san1: {rate: 100Mbit/s}}
sans:
  a-array: {portals: [san1], disks: [{size: 8GiB}], luns: {plain: {size: 256MiB}}}
  b-array: {portals: [san1], disks: [{size: 8GiB}], luns: {one: 1GiB}}
nodes:
  a1: {memory: 16MiB, nics: [lan], disks: [{size: 8GiB}]}
  a2: {memory: 16MiB, nics: [lan, san1]}
  b1: {memory: 16MiB, nics: [lan, san1]}
  b2: {memory: 16MiB, nics: [lan]}
clusters:
  b: {nodes: [b1], volumes: {One: {lun: b-array/one}}}
vms:
  vm1: {node: a1, memory: 1MiB, disks: [{size: 4MiB}], guest: {io: [{rate: 1/s, size: 24KiB}]}, replica: {to: b, every: 30s, rate: 1Mbit/s}}
seed: 304048
timeline:
  - {at: 18000ms, live-migrate: {vm: vm1, to: a2, storage: a-array/plain}}
  - {at: 31793ms, fault: {link: a-array/controller1/san1, down: true, for: 12864ms}}
end: {at: 50s}
