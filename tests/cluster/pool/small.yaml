# A two-way mirror on one drive each of hv1 and hv2. The guest's data lies around 12 MiB on them.
networks: {lan: 10Gbit/s}
nodes:
  hv1..hv3: {memory: 1GiB, nics: [lan], disks: [{size: 1GiB, model: nvme}]}
clusters:
  prod:
    nodes: hv*
    pool: {disks: [hv1/disk1, hv2/disk1]}
    volumes: {V: {size: 96MiB, mirror: 2, coordinator: hv1}}
vms:
  db:
    cluster: prod
    node: hv1
    memory: 1MiB
    disks: [{size: 16MiB, place: prod/V, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 8/s}]}
