# The order was told as done before the cluster had it, and the VM was started again.
name: the owner of a VM crashes as soon as its power-off has ended
networks: {lan: {rate: 1Gbit/s, delay: 1ms}}
nodes:
  n1..n3: {memory: 32MiB, nics: [lan]}
clusters:
  c: {nodes: n*}
vms:
  db: {cluster: c, node: n2, memory: 256KiB}
timeline:
  - {at: 5s, power: {machine: db, do: power-off}, as: stop}
  - {when: stop.end, fault: {machine: n2, crash: true, for: 5s}}
end: {at: 30s}
expect: [db.state == powered-down]
