# A node of a pool is away while the guest writes and reads. Later a drive is replaced.
networks: {lan: 10Gbit/s}
nodes:
  hv1..hv3: {memory: 1GiB, nics: [lan], disks: [{size: 1GiB, model: nvme}]}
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
  - {at: 2s, fault: {machine: hv2, crash: true, for: 40s}}
  - {at: 70s, replace-disk: hv3/disk1}
end: {at: 2min}
