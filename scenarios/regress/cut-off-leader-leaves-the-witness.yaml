# Three nodes and a disk have four votes. node1 leads, loses the LAN and still reaches the disk, which the other two
# need before their leases end.
name: cut off leader leaves the witness
networks: {lan: 1Gbit/s, iscsi: 1Gbit/s}
sans:
  array: {portals: [iscsi], disks: [1GiB], luns: {quorum: 16MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, iscsi]}
clusters:
  office: {nodes: node*, witness: array/quorum, quorum: static, without-quorum: turn-off}
vms:
  db: {cluster: office, node: node2, memory: 128KiB}
timeline:
- {at: 1500ms, fault: {link: node1/lan, down: true, for: 8s}}
- {at: 1600ms, pause-node: node1}
end: {at: 15s}
expect:
- db.restarts == 0
