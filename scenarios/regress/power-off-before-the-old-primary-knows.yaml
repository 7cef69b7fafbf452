# The power-off was reported as done, and the old primary then started the VM.
networks: {lan: 1Gbit/s}
nodes: {n1..n3: {memory: 64MiB, nics: [lan], disks: [1GiB]}}
vms:
  db: {node: n1, memory: 1MiB, disks: [1MiB], starts-with-node: true, replica: {to: n2, first-copy: done}}
timeline:
  - {at: 5s, fault: {machine: n1, crash: true, for: 40s}, as: o0}
  - {at: 6s, fail-over: {vm: db, how: unplanned}, as: o1}
  - {at: 20s, power: {machine: db, do: power-off}, as: o2}
  - {at: 40s, fault: {machine: n2, crash: true, for: 30s}, as: o3}
end: {at: 120s}
expect: [o2.cause == unreachable]
