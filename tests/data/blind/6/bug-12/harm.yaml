networks: {lan: 10Gbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan], disks: [{size: 1GiB, model: nvme}]}}
clusters:
  prod:
    nodes: hv*
    pool: {disks: hv*/disk*, repair-rate: 100kB/s, repair-depth: 1}
    volumes: {V: {size: 64MiB, mirror: 3, coordinator: hv1}}
vms:
  db:
    cluster: prod
    node: hv1
    memory: 1MiB
    disks: [{size: 16MiB, place: prod/V}]
    guest:
      io: [{writes: 100%, rate: 5/s, span: 4MiB}]
      ledgers: [{start: 8MiB, records: 512, batch: 1, every: 1s}]
timeline:
  - {at: 5s, fault: {disk: hv1/disk1, dead: true, for: 15s}}
  - {when: hv1/disk1.pool-state == stale and prod/V.repaired > 0B, fault: {disk: hv2/disk1, dead: true, for: 5s}}
  - {at: 200s, restart: db}
end: {at: 205s}
expect: [db.ledger.missing == 0, db.ledger.damaged == 0]
