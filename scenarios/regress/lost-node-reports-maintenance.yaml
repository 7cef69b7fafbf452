# The state of the volume counted the last report of a node that was no member any more.
name: a node hangs during a maintenance
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan, storage]}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [1GiB], luns: {vms: 64MiB}}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1}}}
timeline:
  - {at: 3s, maintenance: {volume: office/Volume1, for: 5s}, as: work}
  - {at: 4s, fault: {machine: node1, freeze: true}}
end: {at: 30s}
expect:
  - work.outcome == succeeded and node2.io.way == direct
  - office/Volume1.state == direct
