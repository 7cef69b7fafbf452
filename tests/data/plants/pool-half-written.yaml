# The coordinator is cut off. Its guest's writes reach only the local copy, and the guest reads on.
networks: {lan: 10Gbit/s}
nodes:
  hv1..hv3: {memory: 1GiB, nics: [lan], disks: [{size: 1GiB, model: nvme}]}
clusters:
  prod:
    nodes: hv*
    pool: {disks: hv*/disk*}
    volumes: {V: {size: 96MiB, mirror: 3, coordinator: hv1}}
vms:
  db:
    cluster: prod
    node: hv1
    memory: 1MiB
    disks: [{size: 2MiB, place: prod/V, as: fixed-vhd}]
    guest: {io: [{writes: 25%, rate: 20/s, depth: 8, size: 16KiB, align: 4KiB, span: 64KiB}]}
timeline:
  - {at: 2s, fault: {between: [hv1], and: [hv2, hv3], partition: true, for: 10s}}
end: {at: 15s}
