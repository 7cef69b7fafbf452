# A drive of a two-way mirror dies. A drain is refused until another is in its place and has been filled.
name: a drive dies and is replaced
networks: {lan: 10Gbit/s}
nodes:
  hv1..hv3: {memory: 8GiB, nics: [lan], disks: [{size: 200GiB, model: nvme}, {size: 200GiB, model: nvme}]}
clusters:
  prod: {nodes: hv*, pool: hv*/disk*, volumes: {Volume1: {size: 100GiB, mirror: 2}}}
vms:
  db:
    cluster: prod
    node: hv1
    memory: 64MiB
    disks: [{size: 8GiB, used: 1GiB, place: prod/Volume1}]
    guest: {ledgers: [{every: 500ms}]}
timeline:
  - {at: 5s, fault: {disk: hv2/disk1, dead: true}}
  - {at: 30s, drain: hv1, as: early}
  - {at: 40s, replace-disk: hv2/disk1, as: swap}
  - {when: swap.end and prod/Volume1.health == healthy, drain: hv1, as: late}
end: {when: late.end, then: 5s, at-most: 10min}
expect:
  - early.outcome == failed and late.outcome == succeeded
  - hv2/disk1.pool-state == current and prod/Volume1.repaired > 200MiB
  - db.io.failed == 0 and db.ledger.missing == 0 and db.io.longest-stall < 2s
