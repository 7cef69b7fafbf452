# A cluster of Hyper-V without disks, in which every part has a spare. It runs faster than hyper-v.yaml.
networks:
  lan: {rate: 1Gbit/s, team: 2, switches: 2}
nodes:
  hv1: {memory: 8GiB, nics: [lan]}
  hv2: {memory: 8GiB, nics: [lan]}
clients: {vote: {nics: [lan]}}
clusters:
  prod: {nodes: hv*, version: "2022", witness: vote, isolation: 60s, reboot: 20s}
vms:
  db: {cluster: prod, node: hv1, memory: 64MiB, failover: {boot-time: 10s}}
  web: {cluster: prod, node: hv2, memory: 64MiB, failover: {boot-time: 10s}}
