# The oracle `orders` took the name of a VM in a sentence for damage.
networks: {lan: 1Gbit/s}
nodes: {n1..n3: {memory: 4GiB, nics: [lan]}}
clusters: {c: {nodes: n*}}
vms:
  damaged-goods: {cluster: c, node: n1, memory: 16MiB}
  web: {cluster: c, node: n2, memory: 16MiB, failover: {start-after: damaged-goods}}
timeline:
  - {at: 5s, power: {machine: damaged-goods, do: power-off}}
  - {at: 15s, fail-over: {vm: web, to: n3}, as: move}
end: {at: 2min}
expect: [move.outcome == failed, move.cause == dependency, web.state == powered-down]
