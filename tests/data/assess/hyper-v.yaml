# A cluster of Hyper-V in which only the array has no spare. tests/scripts/assess.sh plants blemishes in it.
networks:
  lan: {rate: 1Gbit/s, team: 2, switches: 2}
  san: {rate: 1Gbit/s, team: 2, switches: 2}
sans:
  array: {portals: [san], controllers: 2, disks: [100GiB], luns: {data: {size: 50GiB}, vote: {size: 1GiB}}}
nodes:
  hv1: {memory: 8GiB, nics: [lan, san], disks: [20GiB]}
  hv2: {memory: 8GiB, nics: [lan, san], disks: [20GiB]}
clusters:
  prod: {nodes: hv*, version: "2022", witness: array/vote, isolation: 60s, reboot: 20s, volumes: {vms: {lun: array/data}}}
vms:
  db: {cluster: prod, node: hv1, memory: 64MiB, nics: [lan], disks: [{size: 1GiB, place: prod/vms}], failover: {boot-time: 10s}}
  web: {cluster: prod, node: hv2, memory: 64MiB, nics: [lan], disks: [{size: 1GiB, place: prod/vms}], failover: {boot-time: 10s}}
