# The only node that could be asked lost power, and the next attempt crashed the simulator.
name: a drain is taken back while the last node that could be asked loses power
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes: {hv1..hv2: {memory: 16MiB, nics: [lan]}}
clusters: {shop: {nodes: hv*}}
vms: {web: {cluster: shop, node: hv1, memory: 256KiB}}
timeline:
  - {at: 10s, drain: {node: hv1}, as: out}
  - {at: 15s, fault: {machine: hv1, crash: true, for: 10s}}
  - {at: 20s, return: {drain: out}}
  - {at: 20001ms, fault: {machine: hv2, crash: true, for: 5s}}
end: {at: 1min}
expect: [web.state == running, not hv1.paused]
