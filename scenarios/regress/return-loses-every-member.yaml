# The return lost the member that it had asked, found no other, and crashed the simulator.
name: all nodes lose power while a return waits for quorum
networks: {lan: 1Gbit/s}
nodes:
  n1..n3: {memory: 32MiB, nics: [lan]}
clusters:
  c: {nodes: n*}
vms:
  db: {cluster: c, node: n2, memory: 256KiB}
timeline:
  - {at: 2s, drain: n1, as: empty}
  - {at: 5s, fault: {link: n*/lan, down: true, for: 60s}}
  - {at: 20s, return: empty, as: home}
  - {at: 25s, fault: {machine: n*, crash: true, for: 10s}}
end: {at: 100s}
expect: [db.state == running, not n1.paused]
