# Only the last node reaches the CD.
name: a failover cluster tries its nodes in turn for a CD
networks: {lan: 1Gbit/s, files: 1Gbit/s}
nodes:
  node1..node4: {memory: 64MiB, nics: [lan, files]}
clients:
  isos: {nics: [files]}
clusters:
  office: {nodes: node*}
vms:
  web: {cluster: office, node: node1, memory: 1MiB, cds: isos}
timeline:
  - {at: 5s, fault: {link: [node2/files, node3/files], down: true}}
  - {at: 10s, fault: {machine: node1, crash: true}}
  - {at: 11s, checkup: {}, as: look}
end: {when: look.end, at-most: 1h}
expect: [web.state == running and web.node == node4]
