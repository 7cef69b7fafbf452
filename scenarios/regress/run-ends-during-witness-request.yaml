# The pages of that request are no leak.
name: the run ends while the leader renews its claim to the disk witness
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [{size: 1GiB, model: sas-7200}], luns: {quorum: 512MiB}}
nodes:
  node1..node2: {memory: 64MiB, nics: [storage]}
clusters:
  office: {nodes: node*, heartbeat: {threshold: 3}, witness: array/quorum, quorum: disk-only}
seed: 608398
timeline:
  - {at: 7851509us, fault: {machine: node2, claims: node1, for: 76ms}}
  - {at: 7855ms, fault: {between: node1, and: [node2], partition: true, for: 1904ms}}
end: {at: 207s}
