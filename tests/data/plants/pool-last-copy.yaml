# Two of four drives die in turn, which have both copies of some slabs.
networks: {lan: 10Gbit/s}
nodes:
  hv1..hv4: {memory: 1GiB, nics: [lan], disks: [{size: 1GiB, model: nvme}]}
clusters:
  prod:
    nodes: hv*
    pool: {disks: hv*/disk*, slab: 1MiB, region: 64KiB, repair-rate: 1MB/s}
    volumes: {V: {size: 96MiB, mirror: 2, coordinator: hv1}}
vms:
  db:
    cluster: prod
    node: hv1
    memory: 1MiB
    disks: [{size: 16MiB, place: prod/V, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 20/s, size: 64KiB}]}
timeline:
  - {at: 2s, fault: {disk: hv4/disk1, dead: true}}
  - {at: 30s, fault: {disk: hv3/disk1, dead: true}}
end: {at: 1min}
accept: [still-down/db, still-down/prod/V]
