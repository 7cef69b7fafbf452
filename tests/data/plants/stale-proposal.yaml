# A late change of the cluster database must not undo a newer one.
name: a proposal arrives late
networks:
  lan: {rate: 1Gbit/s, delay: 20ms}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  web: {cluster: office, memory: 64KiB}
accept: [added-faults]
timeline:
- {at: 3s, every: 3s, times: 4, live-migrate: {vm: web, to: node3}}
- {at: 2s, fault: {link: node1/lan, delay: 10s, for: 1s}, as: fuzz1}
end: {at: 20s}
