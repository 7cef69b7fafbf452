# A patched node resumes itself, and does not learn in time that its commit has taken effect. It must
# not count as paused afterwards.
name: the commit with which a patch resumes a node is slow
networks: {lan: 100Mbit/s}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
timeline:
  - {at: 2s, patch: {cluster: office, reboot: 1s, rejoin: 20s}, as: night}
  - {at: 3s, fault: {link: "node1/*", delay: 1s, for: 10s}}
end: {at: 30s}
expect: [night.patched == 3, not node1.paused]
