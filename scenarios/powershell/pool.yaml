# For `orrery script pool.yaml Update-Pool.ps1`: three hosts whose own drives hold a two-way mirror.
name: a cluster with a pool
networks: {lan: 10Gbit/s}
nodes:
  hv1..hv3: {memory: 8GiB, nics: [lan], disks: [{size: 200GiB, model: nvme}, {size: 200GiB, model: nvme}]}
clusters:
  prod:
    nodes: hv*
    pool: {disks: hv*/disk*, repair-rate: 1MB/s}
    volumes: {Volume1: {size: 100GiB, mirror: 2}}
vms:
  db1..db2:
    cluster: prod
    memory: 64MiB
    disks: [{size: 8GiB, used: 2GiB, place: prod/Volume1}]
    guest: {io: [{start: 16MiB, size: 64KiB, rate: 1/s, writes: 100%}], ledgers: [{every: 5s}]}
end: {at: 1min}
expect:
  - each(db*.ledger.missing == 0) and each(db*.io.longest-stall < 30s)
