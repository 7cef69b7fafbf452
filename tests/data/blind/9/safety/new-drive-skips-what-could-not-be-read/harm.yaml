name: a new drive is filled while its sources fail reads
networks: {lan: 1Gbit/s}
nodes:
  hv1..hv3: {memory: 16MiB, nics: [lan], disks: [256MiB]}
clusters:
  prod: {nodes: hv*, pool: {disks: hv*/disk*, slab: 1MiB, region: 1MiB, repair-rate: 2MB/s}, volumes: {V: {size: 64MiB, mirror: 2}}}
vms:
  db:
    cluster: prod
    node: hv1
    memory: 256KiB
    disks: [{size: 16MiB, used: 16MiB, place: prod/V}]
    guest: {io: [{rate: 1/h, size: 64KiB, phases: [{at: 50s, for: 40s, rate: 20/s}]}]}
timeline:
  - {at: 5s, replace-disk: hv2/disk1, as: swap}
  - {at: 7s, fault: {disk: [hv1/disk1, hv3/disk1], read-errors: 100%, start: 2MiB, for: 3s}}
  - {at: 60s, fault: {disk: hv3/disk1, dead: true}}
end: {at: 90s}
expect:
  - db.io.failed == 0
