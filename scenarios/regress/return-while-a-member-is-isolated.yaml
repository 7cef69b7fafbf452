# The return planned a move from the dead member, waited for its removal, and then failed.
name: a VM has gone down with its new node before the return is ordered
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  n1..n3: {memory: 32MiB, nics: [lan]}
clusters:
  c: {nodes: n*, version: 2019}
vms:
  v1..v4: {cluster: c, node: n2, memory: 1MiB}
timeline:
  - {at: 5s, drain: n2, as: empty}
  - {at: 30s, fault: {machine: n3, crash: true}}
  - {at: 60s, return: empty, as: home}
end: {at: 70s}
expect: [home.outcome == succeeded, home.moved == 2, home.failed == 0]
accept: [early-end/v2, early-end/v4]
