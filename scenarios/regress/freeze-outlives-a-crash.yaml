# The crash had ended the first freeze, but the second one still lasted until the end of that.
name: a node freezes, crashes, and later freezes for a second
nodes:
  node1: {memory: 16MiB}
vms:
  web: {node: node1, memory: 128KiB, starts-with-node: true}
timeline:
  - {at: 1s, fault: {machine: node1, freeze: true, for: 60s}}
  - {at: 2s, fault: {machine: node1, crash: true, for: 1s}}
  - {at: 10s, fault: {machine: node1, freeze: true, for: 1s}}
  - {at: 12s, restart: web, as: again}
end: {at: 15s}
expect: [again.outcome == succeeded]
