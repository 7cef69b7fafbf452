name: the limits of a VM's memory move with it, and outlast a reboot
vary:
  vm: [alone, member]
  time: [4s, 5001ms, 8s]
networks: {lan: 1Gbit/s}
nodes: {n1..n3: {memory: 256MiB, nics: [lan]}}
clusters: {c: {nodes: n*}}
vms:
  alone: {node: n1, memory: 16MiB, starts-with-node: true, dynamic-memory: {maximum: 32MiB}}
  member: {node: n1, cluster: c, memory: 16MiB, dynamic-memory: {maximum: 32MiB}}
timeline:
  - {at: $time, set-memory: {vm: $vm, maximum: 64MiB}, as: grow}
  - {at: 5s, live-migrate: {vm: $vm, to: n2}}
  - {at: 10s, fault: {machine: [n1, n2, n3], crash: true, for: 1s}}
  - {at: 60s, set-memory: {vm: $vm, maximum: 48MiB}, as: shrink}
  - {at: 60s, demand: {vm: $vm, size: 50MiB}}
end: {at: 2min}
expect: [grow.outcome == succeeded, shrink.cause == wrong-state, "${vm}.memory.assigned > 48MiB"]
