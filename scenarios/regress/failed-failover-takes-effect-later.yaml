# node2 waited to own the VM again after node3 had reported the failover as failed. It shut the VM down when that came back.
name: a failover that has failed stays without effect
networks: {lan: {rate: 1Gbit/s, delay: 20ms}}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*, heartbeat: {threshold: 3}}}
vms: {web: {cluster: office, memory: 64KiB}}
timeline:
  - {at: 2s, live-migrate: {vm: web, to: node2}}
  - {at: 3s, live-migrate: {vm: web, to: node3}}
  - {at: 4s, fail-over: {vm: web, to: node1}, as: late}
  - {at: 5s, live-migrate: {vm: web, to: node2}}
  - {at: 10s, checkup: {new-order: false}, as: look}
end: {when: look.end, at-most: 30min}
expect:
  - reaches: a VM leaves and returns while its failover waits
  - late.outcome == failed
  - web.node == node2
