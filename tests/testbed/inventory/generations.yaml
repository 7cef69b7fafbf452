name: only a compatible guest leaves for an older processor, and none for another maker's
networks: {lan: 10Gbit/s}
nodes:
  new: {memory: 1GiB, nics: [lan], cpu: intel/sapphirerapids}
  old: {memory: 1GiB, nics: [lan], cpu: intel/skylake}
  epyc: {memory: 8GiB, nics: [lan], cpu: amd/zen4}
clusters: {prod: {nodes: [new, old, epyc]}}
vms:
  plain: {cluster: prod, node: new, memory: 16MiB}
  modest: {cluster: prod, node: new, memory: 16MiB, guest: {compatible: true}}
  outside: {node: new, memory: 16MiB, guest: {compatible: true}}
timeline: [{at: 3s, drain: new, outcome: failed}]
end: {at: 6s}
expect: [plain.node == new, modest.node == old, outside.node == old]
