# For `orrery fuzz`: the disk witness has the deciding vote, and a copy of the database.
name: two nodes and a disk witness
hard-guests: true
ranges:
  quorum: [static, disk-only, dynamic]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [1GiB], luns: {quorum: 512MiB}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, heartbeat: {threshold: 3}, witness: array/quorum, quorum: $quorum}
vms:
  web1..web2: {cluster: office, memory: 64KiB}
end: {at: 15s}
expect: [office.quorum, each(web*.state == running)]
