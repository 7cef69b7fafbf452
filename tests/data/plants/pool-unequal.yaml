# The coordinator crashes while writes have reached only the fast copy. A guest then reads them.
networks: {lan: 10Gbit/s}
nodes:
  hv1..hv3: {memory: 1GiB, nics: [lan], disks: [{size: 1GiB, model: nvme}]}
clusters:
  prod:
    nodes: hv*
    pool: {disks: [hv1/disk1, hv2/disk1], region: 64KiB, repair-rate: 8kbit/s}
    volumes: {V: {size: 96MiB, mirror: 2, coordinator: hv3}}
vms:
  db:
    cluster: prod
    node: hv3
    memory: 1MiB
    disks: [{size: 2MiB, place: prod/V, as: fixed-vhd}]
    guest: {io: [{writes: 50%, rate: 20/s, depth: 8, size: 64KiB}]}
timeline:
  - {at: 4s, fault: {link: hv2/lan, down: true, for: 1s}}
  - {at: 4500ms, fault: {machine: hv3, crash: true, for: 1s}}
end: {at: 50s}
