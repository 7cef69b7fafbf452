name: VMs that have come from elsewhere share the free end of a disk, over two reboots
networks: {lan: 1Gbit/s}
nodes: {n1..n2: {memory: 64MiB, nics: [lan], disks: [1GiB], version: 2022}}
vms:
  db1..db3: {node: n1, memory: 2MiB, disks: [1MiB], stop-action: save, starts-with-node: true}
  idle: {node: n1, memory: 1MiB, disks: [1MiB], stop-action: save, starts-with-node: false}
timeline:
  - {at: 1s, drain: {node: n1, storage: local}}
  - {at: 10s, shut-down: {machine: n2, for: 1s}}
  - {at: 20s, shut-down: {machine: n2, for: 1s}}
  - {at: 30s, power: {machine: idle, do: power-on}}
end: {at: 35s}
expect: [each(db*.state) == running, each(db*.restarts) == 0, idle.state == running, idle.restarts == 0]
