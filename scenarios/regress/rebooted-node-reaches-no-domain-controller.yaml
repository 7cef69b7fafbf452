# node3 rightly started no VM without a domain controller, and the checkup demanded that its VM run.
name: a node reboots while its way to the domain controller is down
networks: {lan: 1Gbit/s, spare: 1Gbit/s}
nodes: {node1..node3: {memory: 16MiB, nics: [lan, spare]}}
clients: {dc: {nics: [lan]}}
clusters: {office: {nodes: node*, failover: {domain-controllers: dc}}}
vms: {web: {cluster: office, node: node3, memory: 128KiB}}
timeline:
  - {at: 3s, fault: {link: node3/lan, down: true}}
  - {at: 9s, checkup: {new-order: false}, as: first}
  - {when: first.end, fault: {machine: node*, crash: true, for: 1s}, as: cut}
  - {when: cut.start, delay: 2s, checkup: {}, as: look}
end: {when: look.end, at-most: 30min}
accept: [still-down/web]
