# The coordinator has no memory for requests, so it drops each link. node2 made new ones without a pause, ten thousand a
# second, until the volume went offline and db was turned off.
name: coordinator drops every link
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [1GiB], luns: {vms: 512MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office:
    nodes: node*
    volumes: {One: {lun: array/vms, coordinator: node1, pause-after: 2s, pause-limit: 0s, needs-coordinator: true}}
vms:
  db:
    cluster: office
    node: node2
    memory: 128KiB
    disks: [{size: 256MiB, place: office/One, as: vhd}]
    guest: {io: [{writes: 100%, rate: 4/s}]}
timeline:
- call: {machine: node1, name: rt_alloc, in: csv_session_submit}
  nth: 5
  fault: {machine: node1, call-fails: true, for: 10s}
end: {at: 40s}
expect:
- reaches: a link to the coordinator breaks at once
- db.restarts == 0 and db.node == node2 and db.state == running
