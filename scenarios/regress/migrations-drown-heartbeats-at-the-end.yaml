# The oracle 'one-view' expected a whole cluster although migrations still filled the queue that
# its heartbeats use.
name: the run ends while migrations drown heartbeats
networks:
  lan: {rate: 1Gbit/s, queue: 128MiB}
  spare: 100Mbit/s
nodes:
  node1..node3:
    memory: 8GiB
    nics: [lan, spare]
    tcp: {congestion: reno, send-buffer: 64MiB, receive-buffer: 64MiB}
clusters:
  office: {nodes: node*, heartbeat: {interval: 250ms, threshold: 3}, networks: {spare: none}}
vms:
  web1..web2: {cluster: office, node: node1..node2, memory: 256MiB}
accept: [added-faults]
timeline:
- {at: 1s, live-migrate: {vm: web1, to: node3}, outcome: any}
- {at: 1s, live-migrate: {vm: web2, to: node3}, outcome: any}
- {when: live-migrate2.step == pre-copy, live-migrate: {vm: web2, to: node2}, as: fuzz3, outcome: refused}
end: {at: 5s}
