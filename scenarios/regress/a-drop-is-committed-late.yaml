# The drop of a1/disk2 times out, and the drive is back. The drop may still be committed, so a2/disk2 must stay until
# that is decided.
name: a drop is committed late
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
  - {at: 5s, fault: {disk: a1/disk2, dead: true, for: 1500ms}}
  - {at: 5s, fault: {machine: "a*", store-latency: 9s, for: 8s}}
  - {at: 12100ms, replace-disk: a2/disk2, as: early}
  - {at: 60s, replace-disk: a2/disk2, as: late}
end: {at: 100s}
expect: [early.outcome == refused, late.outcome == succeeded, vm1.state == running]
