# Thawing a VM ended its outage although its host still hung.
name: a VM thaws while its host hangs
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, far: 1GiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
  f1..f2: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
  far: {nodes: [f1, f2], volumes: {Far: array/far}}
vms:
  db: {cluster: office, node: node2, memory: 256KiB, disks: [{size: 1MiB, place: office/One}], replica: {to: far, every: 30s}}
timeline:
  - {at: 6s, fail-over: {vm: db, how: planned}}
  - {at: 10s, power: {machine: db, do: freeze}}
  - {at: 10100ms, power: {machine: f1, do: freeze}}
  - {at: 10200ms, power: {machine: db, do: thaw}}
end: {at: 13s}
expect: [db.away >= 2900ms]
