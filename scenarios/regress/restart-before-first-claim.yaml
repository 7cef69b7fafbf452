# That counted as a failure of the guest.
name: a VM is restarted while its cluster forms
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, failover: {restarts: 0, threshold: 0}}
timeline:
  - {at: 1ms, restart: db}
end: {at: 40s}
expect: [db.state == running]
