# Four hosts with a pool of three copies, and a replica behind a line. The worlds shop-* add a timeline.
networks: {lan: 25Gbit/s, far: 1Gbit/s}
lines: {wan: {between: [lan, far], rate: 300Mbit/s, delay: 6ms}}
nodes:
  p1..p4: {memory: 40GiB, nics: [lan], disks: [&d {size: 960GB, model: flash-protected}, *d]}
  dr: {memory: 32GiB, nics: [far], disks: [{size: 2TB, model: sas-7200}]}
clusters:
  c: {nodes: p*, version: 2022, pool: p*/disk*, volumes: {V: {size: 600GiB, mirror: 3}}}
vms:
  erp:
    cluster: c
    node: p1
    memory: 6GiB
    disks: [{size: 40GiB, used: 3GiB, place: c/V, as: vhdx}]
    guest: {dirty: 15MB/s, io: [{size: 32KiB, rate: 120/s, writes: 40%, depth: 4, span: 3GiB}]}
    replica: {to: dr, every: 30s}
  kiosk1..kiosk3:
    cluster: c
    memory: 2GiB
    disks: [{size: 16GiB, used: 1GiB, place: c/V, as: vhdx}]
    guest: {io: [{rate: 1/s, writes: 30%, span: 1GiB}]}
