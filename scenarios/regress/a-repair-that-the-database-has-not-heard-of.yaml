# The coordinator finishes the repair of a1/disk2 while its cluster service is dead. For the database a2/disk2 is still
# the only current copy, so it must not be replaced.
name: a repair that the database has not heard of
networks: {lan: {rate: 100Mbit/s, delay: 5ms}}
nodes:
  a1..a2: {memory: 16MiB, nics: [lan], disks: [8GiB, 8GiB]}
clients:
  share: {nics: [lan]}
clusters:
  a:
    nodes: [a1, a2]
    witness: share
    volumes: {One: {size: 1GiB, mirror: 2, coordinator: a2}}
    pool: {disks: a*/disk2, slab: 16MiB}
vms:
  vm1:
    cluster: a
    node: a2
    memory: 1MiB
    disks: [{size: 4MiB, place: a/One}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
timeline:
  - {at: 5s, replace-disk: a1/disk2}
  - {at: 6s, fault: {machine: a2, service-crash: true, for: 10s}}
  - {at: 9s, replace-disk: a2/disk2, as: second}
end: {at: 100s}
expect: [second.outcome == refused, vm1.state == running]
