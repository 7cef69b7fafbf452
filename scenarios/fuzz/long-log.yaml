# For `orrery fuzz`: the database changes so often that its log is compacted into a snapshot.
name: a cluster with a long log
hard-guests: true
ranges:
  count: [3, 2]
  witness: [none, array/quorum]
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], path-timeout: 4s, disks: [1GiB], luns: {quorum: 512MiB}}
nodes:
  node1..node$count: {memory: 64MiB, nics: [lan]}
clusters:
  office: {nodes: node*, heartbeat: {threshold: 3}, witness: $witness}
vms:
  web1..web8: {cluster: office, memory: 64KiB}
timeline:
  - {at: 1s, every: 500ms, times: 40, restart: {vm: web1..web8}, outcome: succeeded}
end: {at: 22s}
expect: [office.quorum, each(web*.state == running)]
