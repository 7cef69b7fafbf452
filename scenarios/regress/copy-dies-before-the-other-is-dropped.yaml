# A write waits for hv2, and the drive that has it already dies meanwhile. The drive of hv2 was dropped all the same, and the
# volume stayed offline although that drive had every answered write.
name: copy dies before the other is dropped
vary:
  dies: [3s, 7s]
  coordinator: [hv1, hv3]
networks: {lan: 10Gbit/s}
nodes:
  hv1..hv3: {memory: 16MiB, nics: [lan], disks: [{size: 64MiB, model: nvme}]}
clusters:
  prod:
    nodes: hv*
    pool: {disks: [hv1/disk1, hv2/disk1], slab: 4MiB}
    volumes: {V: {size: 16MiB, mirror: 2, coordinator: $coordinator}}
vms:
  db:
    cluster: prod
    node: hv1
    memory: 128KiB
    disks: [{size: 1MiB, place: prod/V}]
    guest: {ledgers: [{every: 500ms, records: 64}]}
timeline:
- {at: 2s, fault: {machine: hv2, crash: true, for: 10s}}
- {at: $dies, fault: {disk: hv1/disk1, dead: true}}
end: {at: 30s}
expect: [prod/V.health == degraded and db.state == running and db.ledger.missing == 0]
