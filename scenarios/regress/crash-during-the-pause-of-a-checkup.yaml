# The node crashed after the checkup had paused the VM, and the checkup blamed the cluster for the resume that then failed.
name: a node crashes while a checkup has paused its VM
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 64MiB, quorum: 16MiB}}}
nodes: {node1..node2: {memory: 16MiB, nics: [lan]}}
clusters: {office: {nodes: node*, witness: array/quorum}}
vms:
  # They share a LUN, so the checkup tests a pause and no migration.
  web1..web2: {cluster: office, node: node1, memory: 128KiB, disks: [{size: 1MiB, place: array/vms}]}
timeline:
  - {at: 20s, checkup: {}, as: look}
  - {at: 20050ms, fault: {machine: node1, crash: true, for: 1ms}}
end: {when: look.end, at-most: 30min}
