name: a replica's site that was out of order gets the limits of a VM's memory later
vary:
  site: [dr, west]
  fault:
    - {machine: [dr, w1, w2], crash: true, for: 6min}
    - {machine: [dr, w1, w2], freeze: true, for: 6min}
    - {machine: [dr, w1, w2], store-errors: 100%, for: 5min}
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [2GiB], luns: {vms: 1GiB}}}
nodes:
  main: {memory: 64MiB, nics: [lan], disks: [1GiB]}
  dr: {memory: 64MiB, nics: [lan], disks: [1GiB]}
  w1..w2: {memory: 64MiB, nics: [lan]}
clusters: {west: {nodes: w*, volumes: {One: array/vms}}}
vms:
  db: {node: main, memory: 4MiB, dynamic-memory: {maximum: 8MiB}, disks: [1MiB], replica: {to: $site, first-copy: done}}
timeline:
  - {at: 5s, fault: $fault, as: outage}
  - {at: 6s, set-memory: {vm: db, maximum: 32MiB}, as: grow}
  - {at: 7s, set-memory: {vm: db, priority: 7}}
  - {at: 8s, power: {machine: main, do: crash}}
  - {when: outage.end, delay: 20s, fail-over: {vm: db, how: unplanned}}
  - {at: 7min, demand: {vm: db, size: 20MiB}}
end: {at: 8min}
expect: [grow.outcome == succeeded, db.state == running, db.memory.assigned > 16MiB]
