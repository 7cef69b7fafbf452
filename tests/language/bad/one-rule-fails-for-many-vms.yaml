networks: {lan: 1Gbit/s, san: 1Gbit/s}
nodes: {node1: {memory: 4GiB, nics: [san]}}
vms:
  a: {node: node1, memory: 4MiB, nics: [lan]}
  b: {node: node1, memory: 4MiB, nics: [lan]}
  c: {node: node1, memory: 4MiB, nics: [lan]}
  d: {node: node1, memory: 4MiB, nics: [lan]}
  e: {node: node1, memory: 4MiB, nics: [lan]}
  f: {node: node1, memory: 4MiB, nics: [lan]}
