# The member knows nothing of the shutdown afterwards. The others waited an hour for it to stop its VMs.
name: a member reboots while its pool stops
networks: {lan: 1Gbit/s}
nodes: {n1..n3: {memory: 16MiB, nics: [lan], disks: [128MiB]}}
clusters:
  c: {nodes: n*, pool: {disks: n*/disk*, slab: 4MiB, region: 64KiB}, volumes: {One: {size: 32MiB, mirror: 2}}}
timeline:
  - {at: 5s, shut-down: {machine: c, for: 1s}, as: rest}
  - {at: 5000100us, fault: {machine: n1, crash: true, for: 1ms}}
end: {at: 40s}
expect: [rest.cause == node-lost, c.quorum]
