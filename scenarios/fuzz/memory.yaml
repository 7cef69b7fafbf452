# For `orrery fuzz`: dynamic memory on hosts that are nearly full.
name: three nodes with dynamic memory
hard-guests: true
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  web1..web5:
    cluster: office
    memory: 4MiB
    dynamic-memory: {minimum: 1MiB, maximum: 16MiB, buffer: 500%}
    guest:
      demand: {size: 512KiB, phases: [{every: 14s, for: 7s, size: 3MiB}]}
      balloon: {after: 2s, rate: 4MiB/s}
      writers: [{pages: 8MiB, touch: 10/s}]
timeline:
  - {at: 20s, live-migrate: {vm: web1, to: node3}, as: move, outcome: succeeded}
end: {at: 40s}
expect:
  - office.quorum
  - each(web*.state == running)
