# a3's drive is missed while the drop of a1's is being committed. It is about to be dropped too, so a2's must not be pulled.
name: a second drop uses the proof of the first
networks: {lan: {rate: 1Gbit/s, delay: 5ms}}
nodes:
  a1..a5: {memory: 32MiB, nics: [lan], disks: [8GiB, 8GiB]}
clusters:
  a:
    nodes: [a1, a2, a3, a4, a5]
    volumes: {One: {size: 1GiB, mirror: 3, coordinator: a1}}
    pool: {disks: a*/disk2, slab: 16MiB}
vms:
  vm1..vm8:
    cluster: a
    node: a1
    memory: 1MiB
    disks: [{size: 4MiB, place: a/One}]
    guest: {ledgers: [{records: 64, batch: 1, every: 4s}]}
timeline:
  - {at: 15s, fault: {disk: a1/disk2, dead: true, for: 1500ms}}
  - {at: 15s, fault: {machine: "a*", store-latency: 1s, for: 5s}}
  - {at: 18370ms, fault: {disk: a3/disk2, dead: true, for: 1700ms}}
  - {at: 20262ms, replace-disk: a2/disk2, as: pull}
end: {at: 120s}
expect:
  - pull.outcome == refused
