# The volume needs its coordinator, and its `pause-limit` is over before the cluster has another. So db is turned off,
# as it was set up. The oracle took it for a bystander.
name: pause limit ends before the takeover
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [1GiB], luns: {vms: 512MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office:
    nodes: node*
    heartbeat: {interval: 1s, threshold: 20}
    volumes: {One: {lun: array/vms, coordinator: node1, pause-after: 2s, pause-limit: 0s, needs-coordinator: true}}
vms:
  db:
    cluster: office
    node: node3
    memory: 128KiB
    disks: [{size: 256MiB, place: office/One, as: vhd}]
timeline:
- {at: 6s, fault: {machine: node1, crash: true, for: 30s}}
end: {at: 60s}
expect: [db.state == running]
