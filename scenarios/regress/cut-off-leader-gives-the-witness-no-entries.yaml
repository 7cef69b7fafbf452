# Three nodes and a disk have four votes. node1 leads and loses the LAN as the cluster starts. It must not give the disk entries that the others lack.
name: cut-off leader gives the witness no entries
networks: {lan: 1Gbit/s, iscsi: 1Gbit/s}
sans:
  array:
    portals: [iscsi]
    disks:
    - {size: 100GB, iops: 5000, latency: 400us, throughput: 100MB/s, lazy-cache: true, model: flash, atomic: 512B}
    luns: {vms: 2GiB, quorum: 16MiB}
nodes:
  node1: {memory: 0.25GiB, nics: [lan, iscsi], cpu: intel/icelake}
  node2..node3: {memory: 0.25GiB, nics: [lan, iscsi], cpu: intel/skylake}
clusters:
  office: {nodes: node*, witness: array/quorum, quorum: dynamic-nodes, without-quorum: turn-off}
vms:
  db: {label: Accounts, cluster: office, memory: 256KiB, when-full: pause}
  bystander: {cluster: "office", memory: 128KiB}
timeline:
- {call: {machine: "node1", name: rt_send, in: "transport_send", task: "cluster", after: "cluster.quorum"}, fault: {link: node1/lan, down: true, for: 5s}}
end: {at: 10s}
