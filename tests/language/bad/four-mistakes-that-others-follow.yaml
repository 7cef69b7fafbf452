networks: {lam: 1Gbit/s, far: 1Gbit/s}
lines: {road: {between: [lan, far], rate: 1Gbit/s}}
nodes:
  hv1..hv2: {memory: 4GiB, nics: [lan], disks: [20GiB]}
  sp1..sp2: {memory: 4GiB, nics: [far]}
file-servers:
  nas: {portals: [lan], disks: [20GiB], share: {vms: 8GiB}}
clusters:
  prod: {nodes: hv*, pool: hv*/disk*, volumes: {Dat: {size: 2GiB, mirror: 2}}}
  spare: {nodes: spare*}
vms:
  a: {node: hv1, memory: 4MiB, nics: [lan], disks: [{size: 64MiB, place: nas/vms}]}
  b: {cluster: prod, node: hv1, memory: 4MiB, disks: [{size: 64MiB, place: prod/Data}]}
  c: {cluster: prod, node: hv2, memory: 4MiB, disks: [{size: 64MiB, place: prod/Data}]}
  d: {cluster: spare, node: spare1, memory: 4MiB}
  e: {cluster: spare, node: spare2, memory: 4MiB}
expect: [spare1.state == on]
