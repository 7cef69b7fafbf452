name: no oracle objects if a cluster takes a minute to notice that the source is gone
networks: {lan: 100Mbit/s}
nodes: {node1..node3: {memory: 256MiB, nics: [lan], tcp: {send-buffer: 128KiB}}}
clusters: {lab: {nodes: node*, version: proxmox, policy: {like: proxmox, post-copy-after: 1ms}}}
vms: {web: {cluster: lab, node: node1, memory: 16MiB}}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
  - {when: move.step == post-copy, delay: 50ms, fault: {machine: node1, crash: true}}
end: {at: 5min}
expect: [move.outcome == failed, web.restarts == 1]
