# Four hosts with their own drives are patched in turn. A host that comes back has missed writes, so the next
# one has to wait for the repair. If it does not, the two-way mirror goes offline until that host is back, too.
# No write is lost either way.
name: patching a mirrored pool
vary:
  waits: [true, false]
networks: {lan: 10Gbit/s}
nodes:
  hv1..hv4: {memory: 8GiB, nics: [lan], disks: [{size: 200GiB, model: nvme}, {size: 200GiB, model: nvme}]}
clients:
  share: {nics: [lan]}
clusters:
  prod:
    nodes: hv*
    version: 2022
    witness: share
    pool: {disks: hv*/disk*, repair-rate: 1MB/s}
    volumes: {Two: {size: 100GiB, mirror: 2}, Three: {size: 100GiB, mirror: 3}}
vms:
  a1..a2:
    cluster: prod
    memory: 64MiB
    disks: [{size: 8GiB, used: 2GiB, place: prod/Two}]
    guest: {io: [{start: 16MiB, size: 64KiB, rate: 1/s, writes: 100%}], ledgers: [{every: 5s}]}
  b1:
    cluster: prod
    memory: 64MiB
    disks: [{size: 8GiB, used: 2GiB, place: prod/Three}]
    guest: {ledgers: [{every: 5s}]}
timeline:
  - {at: 10s, patch: {cluster: prod, reboot: 1min, wait-for-repair: $waits}, as: night}
end: {when: night.end and prod/Two.health == healthy and prod/Three.health == healthy, then: 10s, at-most: 1h}
expect:
  - night.outcome == succeeded and each(*.ledger.missing == 0)
  - prod/Two.health == healthy and prod/Three.health == healthy
report: [night.duration, a1.io.longest-stall, prod/Two.repaired]
