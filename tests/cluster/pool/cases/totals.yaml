# A repair announces what it then copies, both while it waits and while it runs, and also across a change of coordinator.
name: $what
vary:
  - {what: small regions, region: 1MiB, least: 23MiB, most: 27MiB, trouble: {at: 3s, shut-down: {machine: hv3, for: 27s}}, cure: {at: 32s, move-volume: prod/V}}
  - {what: whole slabs, region: 16MiB, least: 144MiB, most: 144MiB, trouble: {at: 3s, shut-down: {machine: hv3, for: 27s}}, cure: {at: 32s, move-volume: prod/V}}
  - {what: a new drive, region: 1MiB, least: 39MiB, most: 47MiB, trouble: {at: 3s, fault: {disk: hv3/disk1, dead: true}}, cure: {at: 30s, replace-disk: hv3/disk1}}
networks: {lan: 10Gbit/s}
nodes:
  hv1..hv3: {memory: 1GiB, nics: [lan], disks: [{size: 8GiB, model: nvme}]}
clusters:
  prod:
    nodes: hv*
    pool: {disks: hv*/disk*, slab: 16MiB, region: $region, repair-rate: 2MB/s}
    volumes: {V: {size: 4GiB, mirror: 3, coordinator: hv1}}
vms:
  db:
    cluster: prod
    node: hv1
    memory: 4MiB
    disks: [{size: 128MiB, used: 16MiB, place: prod/V, as: vhdx}]
    guest: {io: [{rate: 1/s, writes: 100%}]}
timeline: [$trouble, $cure, {at: 29s, resume-node: hv1, as: check}]
end: {at: 2min}
expect:
  - prod/V.health == healthy and prod/V.repair.waiting == 0B and prod/V.repair.done == prod/V.repaired
  - prod/V.repaired >= $least and prod/V.repaired <= $most
  - never: prod/V.repair.done + prod/V.repair.left + prod/V.repair.waiting > $most
  - never: check.start and prod/V.repair.done + prod/V.repair.left + prod/V.repair.waiting < $least
