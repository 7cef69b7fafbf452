networks: {lan: 1Gbit/s, other: 1Gbit/s}
nodes:
  node1..node65: {memory: 1GiB, nics: [lan]}
clusters:
  office: {nodes: node*}
end: {at: 2s}
