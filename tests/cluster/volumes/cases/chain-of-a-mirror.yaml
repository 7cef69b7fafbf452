name: a mirror's chain outlasts its growth, and the crash of a node that is not its coordinator
networks: {lan: 10Gbit/s}
nodes: {n1..n3: {memory: 1GiB, nics: [lan], disks: [{size: 20GiB, model: nvme}]}}
clusters:
  c: {nodes: n*, pool: {disks: n*/disk*}, volumes: {One: {size: 1GiB, mirror: 3, coordinator: n1}}}
vms:
  db:
    cluster: c
    node: n2
    memory: 4MiB
    disks: [{size: 64MiB, used: 48MiB, place: c/One, as: vhdx}]
    guest: {io: [{writes: 80%, rate: 2/s}]}
timeline:
  - {at: 3s, backup: {volume: c/One, incremental: true, changed: 0%}, as: first}
  - {at: 6s, extend-volume: {volume: c/One, size: 2GiB}, as: grow}
  - {at: 9s, fault: {machine: n2, crash: true, for: 1s}}
  - {at: 25s, backup: {volume: c/One, incremental: true}, as: second}
expect:
  - grow.outcome == succeeded and first.kind == incremental and second.kind == incremental
